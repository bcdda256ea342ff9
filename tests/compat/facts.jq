# SPDX-License-Identifier: MIT
# Turns lines of JSON in files named N.out into facts: "N<tab>PATH is TYPE" for each field,
# and "N<tab>PATH = VALUE" for the values that have to stay. $exact lists the steps in which
# all values have to stay. Array indexes are left out of a path.

def has_fixed_value:
	IN("action", "code", "content_type", "dump", "ephemeral", "format", "gone", "jsonrpc",
		"key", "kind", "method", "name", "newer", "origin", "param", "protocol",
		"reason", "self", "state", "value", "value_b64");

# A path in the test's directory, or the name of a random cluster key.
def differs_by_run:
	type == "string" and test("/rumord-test\\.|^[0-9a-f]{16}$");

# Notes such as "slow" depend on the load of the machine.
def without_notes:
	del(.. | objects | select(has("verdict")) | .verdict.reasons[] | select(.problem | not));

(input_filename | split("/")[-1] | rtrimstr(".out")) as $step
| ($exact | split(" ") | index($step)) as $is_exact
| (try (fromjson | without_notes) catch null) as $json
| $step + "\t" + (
	if $json == null then
		"(not JSON)"
	else
		$json | paths as $path | getpath($path)
		| ($path | map(if type == "number" then "[]" else ".\(.)" end) | add) as $name
		| "\($name) exists",
			(values | "\($name) is \(type)"),
			(scalars | select($is_exact
					or (($path[-1] | has_fixed_value) and (differs_by_run | not)))
				| "\($name) = \(tojson)")
	end)
