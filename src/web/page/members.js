// SPDX-License-Identifier: MIT
// The table of members. Those with a trouble come first.
import {byId, element, isInUse, keptList, setStale, setText} from './dom.js';
import {count, duration, milliseconds} from './format.js';

// So many are shown until all are asked for.
const SHOWN_MAX = 25;

// Where a filter is worth its place.
const FILTER_MIN = 10;

const RANKS = ['dead', 'suspect', 'alive', 'left'];

const section = byId('members');
const filter = byId('members-filter');
const more = byId('members-more');
const showRows = keptList(byId('members-rows'), makeRow, updateRow);

let members = [];
let order = []; // ids
let showsAll = false;

const isDifferent = member => member.agrees === false;

function troubles(member) {
	return [
		member.name_conflict && 'duplicate name',
		member.no_udp && 'no UDP',
		member.no_tcp && 'no TCP',
		member.failing_disk && 'failing disk',
		member.lossy && 'packet loss',
	].filter(Boolean);
}

const isHampered = member => isDifferent(member) || troubles(member).length > 0;

function stateText(member) {
	const since = 'gone_ms' in member ? ` for ${duration(member.gone_ms)}` : '';
	const path = member.via ? ` via ${member.via}` : '';
	const state = member.replaced ? 'replaced, gone' : member.state;

	return [state + since + path, ...troubles(member)].join(', ');
}

function agreementText(member) {
	if (member.self)
		return 'this node';
	if (member.agrees === null)
		return '–';
	return isDifferent(member) ? `no, for ${duration(member.differs_ms)}` : 'yes';
}

// All members listen there unless node.bind says otherwise.
const addressText = member => member.address.replace(/:7117$/, '');

const COLUMNS = [
	['Name', '', member => member.name],
	['State', 'state', stateText],
	['Round trip', 'number', member =>
		member.rtt_ms === null ? '–' : milliseconds(member.rtt_ms)],
	['Last seen', 'number', member =>
		member.last_heard_ms === null ? '–' : duration(member.last_heard_ms)],
	['In sync', 'agrees', agreementText],
	['Zone', 'zone', member => member.zone || '–'],
	['Version', 'version', member => member.version || '–'],
	['Address', 'address', addressText],
];

function makeRow() {
	const row = element('tr');

	row.setAttribute('role', 'row');
	for (const [label, className] of COLUMNS) {
		const cell = element(label === 'Name' ? 'th' : 'td', className);

		cell.setAttribute('role', label === 'Name' ? 'rowheader' : 'cell');
		cell.dataset.label = label;
		row.append(cell);
	}
	row.firstChild.scope = 'row';
	return row;
}

function updateRow(row, member) {
	row.dataset.state = member.state === 'alive' && isHampered(member)
		? 'hampered' : member.state;
	row.classList.toggle('self', member.self);
	COLUMNS.forEach(([, , text], i) => {
		setText(row.cells[i], text(member));
		row.cells[i].classList.toggle('nothing', row.cells[i].textContent === '–');
	});
}

const rank = member =>
	isHampered(member) ? 0 : RANKS.indexOf(member.state);

function sort() {
	members.sort((a, b) => rank(a) - rank(b) || a.name.localeCompare(b.name, 'en',
		{numeric: true}) || (a.id < b.id ? -1 : 1));
	if (isInUse(byId('members-rows'))) {
		const places = new Map(order.map((id, i) => [id, i]));
		const place = member => places.get(member.id) ?? order.length;

		members.sort((a, b) => place(a) - place(b));
	}
	order = members.map(member => member.id);
}

function matches(member, words) {
	const text = COLUMNS.map(([, , text]) => text(member)).join(' ').toLowerCase();

	return words.every(word => text.includes(word));
}

function summary() {
	const zones = new Set(members.map(member => member.zone).filter(Boolean)).size;
	const states = ['alive', 'suspect', 'dead', 'left'].map(state => [state,
		members.filter(member => member.state === state).length]);
	const parts = states.filter(([, n]) => n > 0).map(([state, n]) => `${n} ${state}`);

	if (zones > 1)
		parts.push(count(zones, 'zone'));
	return parts.join(', ');
}

function show() {
	const words = filter.value.toLowerCase().split(/\s+/).filter(Boolean);
	const found = members.filter(member => matches(member, words));
	const shown = showsAll ? found : found.slice(0, SHOWN_MAX);

	setText(byId('members-count'), words.length === 0 ? summary()
		: `${found.length} of ${members.length}`);
	section.classList.toggle('zoneless', members.every(member => !member.zone));
	filter.hidden = members.length < FILTER_MIN && words.length === 0;
	more.hidden = found.length <= SHOWN_MAX;
	setText(more, showsAll ? 'Show fewer' : `Show all ${found.length}`);
	showRows(shown);
}

export function showMembers(list) {
	setStale('members', false);
	members = list;
	sort();
	show();
}

function voterText({name, id, state, replaced, impairment}) {
	const trouble = state === 'present' ? impairment : state + (replaced ? ', replaced' : '');

	return (name || id) + (trouble ? ` (${trouble})` : '');
}

function marginText({available, stalled, tolerated_failures: failures}) {
	if (!available)
		return 'There is no quorum.';
	if (stalled)
		return 'Locks or quorum writes time out on this host.';
	return failures === undefined ? '' : `The quorum tolerates ${count(failures, 'failure')}.`;
}

export function showVoters(quorum) {
	setText(byId('members-voters'), !quorum.voters.length ? ''
		: `Voters: ${quorum.voters.map(voterText).join(', ')}. ${marginText(quorum)}`);
}

filter.addEventListener('input', show);
more.addEventListener('click', () => {
	showsAll = !showsAll;
	show();
});
