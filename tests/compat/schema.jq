# SPDX-License-Identifier: MIT
# Prints what the result of rpc.describe in the input refuses although that in $old allows it.
# $removed is the text of the file "removed".

def types: [.type // empty] | flatten;

# The names of the lower and upper bound, for each of its types.
def bounds:
	{integer: ["minimum", "maximum"], string: ["minLength", "maxLength"],
		array: ["minItems", "maxItems"]}[types[]] // empty;

def narrowed($old):
	select(($old | types) - types != []
		or (.enum and ($old.enum // [null]) - .enum != [])
		or (.pattern and .pattern != $old.pattern)
		or ($old.default != null and .default != $old.default)
		or any(($old | bounds[0]) as $bound
			| .[$bound] and .[$bound] > ($old[$bound] // 0); .)
		or any(($old | bounds[1]) as $bound
			| .[$bound] and .[$bound] < ($old[$bound] // infinite); .))
	// (select(.items and $old.items) | .items | narrowed($old.items));

INDEX(.methods[]; .name) as $methods
| $old[0].methods[]
| $methods[.name] as $new
| "\(.name): " + (
	if $new == null then
		"is gone"
	else
		(select(.access != $new.access) | "access was \(.access), is \($new.access)"),
		(($new.params.required - .params.required)[] | "\(.) is required"),
		(.params.properties | to_entries[] | . as {$key, $value}
			| $new.params.properties[$key]
			| if . == null then select($removed | contains("\nparam \($new.name) \($key)\n") | not)
				| "\($key) is gone"
			else narrowed($value) | "\($key) was \($value), is \(.)" end)
	end)
