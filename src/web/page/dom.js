// SPDX-License-Identifier: MIT
// The elements of the page. What comes from the cluster only ever becomes text.

let hasMouse = false;

export const byId = id => document.getElementById(id);

export function element(name, className, ...children) {
	const node = document.createElement(name);

	if (className)
		node.className = className;
	node.append(...children);
	return node;
}

// Touches the element only if something changes, so that a selection in it stays.
export function setText(node, text) {
	if (node.textContent !== text)
		node.textContent = text;
}

// Spaces at the ends, and other characters that have no shape. Between lines, a line feed has one.
const INVISIBLE = /(^ +|(?<! ) +$|[[\p{C}\p{Z}\p{DI}]--[ ]]+)/v;
const INVISIBLE_IN_LINES = /((?<! ) +(?=\n|$)|\n$|[[\p{C}\p{Z}\p{DI}]--[ \n]]+)/v;
const ESCAPES = {' ': ' ', '\t': '\\t', '\n': '\\n', '\r': '\\r'};

const escaped = char => ESCAPES[char] ?? `\\u{${char.codePointAt(0).toString(16)}}`;

// Returns nodes that show every character of a text; what is invisible is marked.
export function visible(text, hasLines = false) {
	const nodes = document.createDocumentFragment();

	text.split(hasLines ? INVISIBLE_IN_LINES : INVISIBLE).forEach((part, i) =>
		nodes.append(i % 2 === 0 ? part : element('mark', '', Array.from(part, escaped).join(''))));
	return nodes;
}

// Marks a section whose data may be old.
export const setStale = (id, isStale) => byId(id).classList.toggle('stale', isStale);

// Returns a function that makes the children of `parent` those of a list of items. An
// element belongs to the `id` of its item: it stays as long as that does, with its focus.
export function keptList(parent, make, update) {
	let known = new Map();

	return items => {
		const next = new Map();
		let place;

		for (const item of items) {
			const node = known.get(item.id) ?? make(item);

			update(node, item);
			next.set(item.id, node);
		}
		for (const [id, node] of known)
			if (!next.has(id))
				node.remove();
		place = parent.firstChild;
		for (const node of next.values()) {
			if (node === place)
				place = place.nextSibling;
			else
				parent.insertBefore(node, place);
		}
		known = next;
	};
}

// Whether the pointer or the focus is in there: then nothing may move away under it. A
// finger that was there leaves a hover behind, which does not count.
export const isInUse = node =>
	node.matches(':focus-within') || hasMouse && node.matches(':hover');

document.addEventListener('pointerover', event => {
	hasMouse = event.pointerType === 'mouse';
});
