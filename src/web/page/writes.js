// SPDX-License-Identifier: MIT
// The last writes: which keys changed, and how long it took until all members had them.
import {byId, element, isInUse, keptList, setText} from './dom.js';
import {count, exactTime, milliseconds, moment} from './format.js';
import {keyLink} from './keys.js';

const BAR_COUNT = 20;
const CHANGE_COUNT = 50;
const SHOWN_COUNT = 12;

const list = byId('changes-list');
const withInternal = byId('changes-internal');
const showRows = keptList(list, makeChange, updateChange);

let changes = []; // the newest first
let userChanges = []; // the same without internal keys, which could crowd them out
let reaches = []; // the newest last
let nextId = 0;
let shownId = 0; // up to which they are shown

// --- how long it took ---

const isEverywhere = reach => reach.have === reach.members;

// A member that was just started does not remember when it had it.
const isMeasured = reach => isEverywhere(reach) && typeof reach.took_ms === 'number';

function reachText(reach) {
	if (reach.members < 2)
		return 'only this node';
	if (!isEverywhere(reach))
		return `on ${reach.have} of ${reach.members}`;
	return isMeasured(reach) ? milliseconds(reach.took_ms) : 'on all members';
}

function whoText({missing, last}) {
	if (missing?.length > 0)
		return `missing on ${missing.join(', ')}`;
	return last ? `last on ${last}` : '';
}

// The least of 1, 2, 5, 10, 20 ... that is not below.
function roundUp(ms) {
	const power = 10 ** Math.floor(Math.log10(ms));

	return [1, 2, 5, 10].map(step => step * power).find(top => top >= ms);
}

function drawBars(top) {
	const bars = byId('reach-bars').children;

	for (let i = 0; i < BAR_COUNT; i++) {
		const reach = reaches[reaches.length - BAR_COUNT + i];
		const bar = bars[i];

		bar.className = !reach ? 'none' : isEverywhere(reach) ? '' : 'partly';
		bar.title = reach ? `${reach.key}: ${reachText(reach)}` : '';
		bar.style.height = !reach ? '0' : isMeasured(reach)
			? `${100 * reach.took_ms / top}%` : isEverywhere(reach) ? '0' : '100%';
	}
}

// Who was last most often.
function slowest(measured) {
	const times = new Map();

	for (const {last} of measured)
		times.set(last, (times.get(last) ?? 0) + 1);

	const [name, n] = [...times].sort((a, b) => b[1] - a[1])[0];

	return `${name} was slowest for ${n} of them`;
}

function showReaches() {
	const measured = reaches.filter(isMeasured);
	const times = measured.map(reach => reach.took_ms).sort((a, b) => a - b);
	const newest = reaches.at(-1);
	const top = roundUp(Math.max(1, ...times));
	const sum = times.length === 0 ? ''
		: `${count(times.length, 'write')}, median ` +
			`${milliseconds(times[times.length >> 1])}\n${slowest(measured)}`;

	byId('reach').classList.toggle('empty', !newest);
	setText(byId('reach-last'), newest ? reachText(newest) : 'No writes yet');
	setText(byId('reach-who'), newest ? whoText(newest) : '');
	setText(byId('reach-top'), `${top} ms`);
	setText(byId('reach-sum'), sum);
	byId('reach-chart').setAttribute('aria-label', sum || 'No writes yet');
	drawBars(top);
}

export function addReach(reach) {
	reaches = [...reaches, reach].slice(-BAR_COUNT);
	showReaches();

	// Without values there are no versions, so this is the newest change of the key.
	const change = [...changes, ...userChanges]
		.find(({key, version}) => key === reach.key && version === reach.version);

	if (change)
		change.reach = reach;
	showChanges();
}

// --- what changed ---

function makeChange(change) {
	const time = element('time');

	time.title = exactTime(change.at_ms);
	return element('li', '', time, change.key ? keyLink(change.key) : element('span'),
		element('span', 'result'));
}

function updateChange(row, change) {
	const [time, what, result] = row.children;

	setText(time, moment(change.at_ms));
	if (!change.key)
		setText(what, change.refused ?? `and ${count(change.skipped, 'other')}`);
	row.classList.toggle('gone', change.gone === true);
	setText(result, change.gone ? 'removed' : change.reach ? reachText(change.reach) : '');
}

// Nothing moves away under the pointer: what is new waits.
export function showChanges() {
	const isHeld = isInUse(list) && list.childElementCount === SHOWN_COUNT;
	const selected = withInternal.checked ? changes : userChanges;
	const newCount = selected.filter(change => change.id >= shownId).length;

	setText(byId('changes-new'), !isHeld || newCount === 0 ? ''
		: `${newCount}${newCount === CHANGE_COUNT ? '+' : ''} new`);
	if (isHeld)
		return;
	shownId = nextId;
	byId('changes-none').hidden = selected.length > 0;
	showRows(selected.slice(0, SHOWN_COUNT));
}

export function addChange(change) {
	changes = [{at_ms: Date.now(), ...change, id: nextId++}, ...changes]
		.slice(0, CHANGE_COUNT);
	if (!change.internal)
		userChanges = [changes[0], ...userChanges].slice(0, CHANGE_COUNT);
	showChanges();
}

// They are all told again after the connection was lost.
export function forgetWrites() {
	changes = [];
	userChanges = [];
	reaches = [];
	showReaches();
}

withInternal.addEventListener('change', showChanges);
list.addEventListener('pointerleave', showChanges);
list.addEventListener('focusout', () => setTimeout(showChanges));
for (let i = 0; i < BAR_COUNT; i++)
	byId('reach-bars').append(element('li'));
showReaches();
