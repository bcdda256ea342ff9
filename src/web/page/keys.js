// SPDX-License-Identifier: MIT
// Keys and values by prefix, with what is below a slash as one row. The prefix is in the
// fragment of the address, after "#/", so it can be linked.
import {byId, element, keptList, setStale, setText, visible} from './dom.js';
import {count, exactTime} from './format.js';

// What is read at first, and for each "Show more".
const ROW_COUNT = 100;
const REQUEST_COUNT = 30;

// Longer values are folded.
const SHORT_LENGTH = 120;

// A change is followed by others, and they are read together. A slow read is followed by a
// longer rest, which is limited, since the browser may just have been busy.
const REFRESH_MS = 300;
const REST_FACTOR = 4;
const REST_MAX_MS = 2000;

// A request may stall although the events arrive.
const TIMEOUT_MS = 10000;

// No key with the same beginning comes after this.
const LAST = '\u{10ffff}';

// The prefixes that can have both internal keys and others: none, "@" and "@NODE/".
const MIXED = /^(@([^/]*\/)?)?$/;

const input = byId('keys-prefix');
const more = byId('keys-more');
const note = byId('keys-note');
const showRows = keptList(byId('keys-rows'), makeRow, updateRow);
const showInternalRows = keptList(byId('keys-internal-rows'), makeRow, updateRow);

let prefix = prefixOfPage();
let isLinked = prefix !== ''; // until the page has scrolled here
let steps = 1;
let reading = null; // an AbortController, or null when nothing is being read
let restEndMs = 0;
let isOutdated = false;
let timer = null;
let hasValues = true;
let isWatched = true; // whether changes are reported
let failure = null; // of the last read

// --- addresses ---

const address = start => `#/${start.split('/').map(encodeURIComponent).join('/')}`;

function prefixOfPage() {
	try {
		return location.hash.startsWith('#/')
			? decodeURIComponent(location.hash.slice(2)) : '';
	} catch {
		return '';
	}
}

function link(start, text) {
	const node = element('a', 'key', visible(text));

	node.href = address(start);
	return node;
}

export const keyLink = key => link(key, key);

// --- rows ---

// Names of rows are without what they have in common up to a slash.
const localName = key => key.slice(prefix.lastIndexOf('/') + 1);

function makeRow({folder}) {
	const row = element('tr', folder ? 'folder' : '');
	const cells = [element('th'), element('td', 'value'), element('td', 'written')];

	row.setAttribute('role', 'row');
	row.tabIndex = -1;
	cells.forEach((cell, i) => cell.setAttribute('role', i === 0 ? 'rowheader' : 'cell'));
	cells[0].scope = 'row';
	row.append(...cells);
	return row;
}

// Returns a line for a long or binary value, all that was read of it, and its size in bytes.
function foldedTexts({value, value_b64: base64}) {
	if (base64 === undefined)
		return [value.slice(0, 2 * SHORT_LENGTH), value, new Blob([value]).size];

	const hex = Array.from(atob(base64), char => char.charCodeAt(0).toString(16).padStart(2, '0'));

	return ['of binary data', hex.join(' '), hex.length];
}

function showValue(cell, item) {
	if (item.value?.length <= SHORT_LENGTH && !item.value.includes('\n')) {
		cell.replaceChildren(visible(item.value));
		return;
	}

	const [line, text, byteCount] = foldedTexts(item);
	// A daemon of 0.7 does not give the size of a value that it has cut.
	const amount = (item.cut && !item.size ? 'over ' : '') + count(item.size ?? byteCount, 'byte');

	if (cell.firstChild?.nodeName !== 'DETAILS') {
		cell.replaceChildren(element('details', '', element('summary'),
			link(item.key, 'Show the whole value'), element('pre')));
		cell.firstChild.open = item.key === prefix;
	}
	cell.querySelector('summary').replaceChildren(element('span', 'size', amount), ' ', visible(line));
	cell.querySelector('pre').replaceChildren(visible(text, true), item.cut ? ' …' : '');
	cell.querySelector('a').hidden = !item.cut;
}

function showItem([name, value, written], item) {
	name.replaceChildren(visible(localName(item.key)));
	value.classList.toggle('empty', item.value === '');
	value.classList.toggle('binary', item.value_b64 !== undefined);
	if (!('modified' in item)) {
		value.replaceChildren();
		return;
	}
	showValue(value, item);
	written.replaceChildren(element('time', '', exactTime(new Date(item.modified))),
		` ${item.origin}`);
	if (item.expires)
		written.append(element('span', '', `expires ${exactTime(new Date(item.expires))}`));
}

function updateRow(row, item) {
	const [name, value] = row.cells;
	const state = `${item.version} ${item.expires}`;

	if (item.folder) {
		if (!name.firstChild)
			name.append(link(item.folder, item.folder === '@' ? '@ node facts'
				: localName(item.folder)));
		setText(value, item.isCut ? '' : count(item.count, 'key'));
	} else if (row.dataset.state !== state) {
		row.dataset.state = state;
		showItem(row.cells, item);
	}
}

// --- reading ---

// What is to be one row: the key up to the next slash; "" for a row of its own.
function folderOf(key) {
	if (prefix === '' && key.startsWith('@'))
		return '@';
	return key.slice(0, key.indexOf('/', prefix.length) + 1);
}

function addItem(rows, item) {
	const folder = folderOf(item.key);

	if (folder === '')
		rows.push({...item, id: `${localName(item.key)} in ${item.key}`});
	else if (rows.at(-1)?.folder === folder)
		rows.at(-1).count++;
	else
		rows.push({id: `${localName(folder)} of ${folder}`, folder, count: 1});
	rows.at(-1).hasUserKey ||= !item.internal;
}

// The unread part of a mixed prefix may have keys of the user.
const isFolded = row =>
	MIXED.test(prefix) && !row.hasUserKey && !(row.isCut && MIXED.test(row.folder));
const unfolded = rows => rows.filter(row => !isFolded(row));

// With the cache, a browser makes equal requests of several tabs wait for each other.
async function ask(query, signal) {
	const answer = await fetch(`keys?${new URLSearchParams({prefix, ...query})}`,
		{cache: 'no-store', signal: AbortSignal.any([signal, AbortSignal.timeout(TIMEOUT_MS)])});
	const result = await answer.json();

	if (!answer.ok)
		throw new Error(result.error, {cause: answer.status});
	return result;
}

// Returns the rows, and whether there are more. What has begun to fill a row and goes on
// after an answer is passed over.
async function readRows(signal) {
	const rows = [];
	let after = '';

	for (let i = 0; i < steps * REQUEST_COUNT && unfolded(rows).length < steps * ROW_COUNT; i++) {
		const {items, next} = await ask({after}, signal);

		// The key that the address names is shown whole.
		if (items[0]?.cut && items[0].key === prefix)
			items.splice(0, 1, ...(await ask({whole: 1}, signal)).items);
		items.forEach(item => addItem(rows, item));
		if (next === undefined)
			return [rows, false];
		after = next;
		if (rows.at(-1)?.folder) {
			rows.at(-1).isCut = true;
			after = rows.at(-1).folder + LAST;
		}
	}
	return [rows, true];
}

function show(rows, hasMore, text) {
	const shownCount = byId('keys-rows').rows.length;

	showRows(unfolded(rows));
	showInternalRows(rows.filter(isFolded));
	byId('keys-internal').hidden = !rows.some(isFolded);
	// The button would take the focus with it, so that goes to the first new row.
	if (!hasMore && document.activeElement === more)
		(byId('keys-rows').rows[shownCount] ?? input).focus();
	more.hidden = !hasMore;
	setText(note, text);
	note.hidden = text === '';
}

// Whatever was being read is of no use any more.
function startReading() {
	clearTimeout(timer);
	timer = null;
	isOutdated = false;
	reading?.abort();
	reading = new AbortController();
	return reading;
}

async function read() {
	const begunMs = performance.now();
	const {signal} = startReading();

	try {
		const [rows, hasMore] = await readRows(signal);

		show(rows, hasMore, rows.length === 0 && prefix === '' ? 'There are no keys yet.'
			: rows.length === 0 ? `No key begins with ${prefix}`
			: hasValues ? '' : 'Values are hidden without rumor-web --values.');
		failure = null;
		restEndMs = performance.now() +
			Math.min(REST_FACTOR * (performance.now() - begunMs), REST_MAX_MS);
	} catch (error) {
		if (signal.aborted)
			return;
		show([], false, `Cannot read the keys: ${error.message}`);
		failure = error;
	}
	setStale('keys', false);
	reading = null;
	revealKeys();
	refresh();
}

function refresh() {
	if (isOutdated && reading === null && timer === null)
		timer = setTimeout(read, Math.max(REFRESH_MS, restEndMs - performance.now()));
}

// --- the prefix ---

function showPath() {
	const starts = [...prefix.matchAll(/^@|\//g)].map(match => match.index + 1);
	let from = 0;

	byId('keys-path').replaceChildren(link('', 'all'), ...starts.map(end => {
		const part = link(prefix.slice(0, end), prefix.slice(from, end));

		from = end;
		return part;
	}));
	byId('keys-path').lastChild.setAttribute('aria-current', 'true');
}

function select(start) {
	prefix = start;
	steps = 1;
	showPath();
	show([], false, '');
	setStale('keys', true);
	read();
}

// A link with a prefix leads here, once the page has its height.
export function revealKeys() {
	if (isLinked && reading === null && !byId('main').hidden) {
		isLinked = false;
		byId('keys').scrollIntoView();
	}
}

// Without a key, any may have changed.
export function keyChanged({key, refused}) {
	isWatched &&= !refused;
	isOutdated ||= key === undefined || key.startsWith(prefix);
	refresh();
}

// Reads again if no event will prompt that, unless the request itself was refused.
export function pollKeys() {
	if (failure ? ![400, 403].includes(failure.cause) : !isWatched)
		keyChanged({});
}

// To be called again when changes may have been missed.
export function startKeys(isWithValues) {
	hasValues = isWithValues;
	isWatched = true;
	byId('keys').classList.toggle('valueless', !hasValues);
	read();
}

more.addEventListener('click', () => {
	steps++;
	read();
});

input.addEventListener('input', () => {
	history.replaceState(null, '', address(input.value));
	select(input.value);
});

// The link that was followed may be gone, so the focus goes to where it has led.
window.addEventListener('hashchange', () => {
	input.value = prefixOfPage();
	select(input.value);
	byId('keys-path').lastChild.focus();
});

input.value = prefix;
showPath();
