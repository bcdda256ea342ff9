// SPDX-License-Identifier: MIT
// Which host runs which release. Followers with the same files and state share a row, and
// those with a problem come first.
import {byId, element, keptList, setStale, setText} from './dom.js';
import {count, exactTime, whole} from './format.js';

// Until "Show all" is pressed.
const ROWS_MAX = 8;
const HOSTS_MAX = 64;

const HASH_LENGTH = 12;
const RANKS = ['failed', 'rejected', 'waiting', 'pending', 'ok', 'stopped', 'off'];

const NO_RELEASE = {
	none: 'No release has been completed yet.',
	missing: 'The control value does not exist. Followers keep their files.',
	invalid: 'The control value is invalid. Followers keep their files.',
};

const showItems = keptList(byId('releases-list'), makeRelease, updateRelease);
const expanded = new Set(); // names of releases

let event = {items: []};
let liveHosts = new Set();
let hasValues = true;

const byName = (a, b) => a.localeCompare(b, 'en', {numeric: true});
const isLive = follower => follower.state !== 'stopped' && follower.state !== 'off';
const isProblem = follower => follower.state === 'failed' || follower.state === 'rejected';

function setHash(node, hash) {
	setText(node, hash?.slice(0, HASH_LENGTH) ?? 'none');
	node.title = hash ?? '';
}

// --- followers ---

// A host that follows a release in several directories is shown once for each.
function followersOf(release) {
	const counts = new Map();

	for (const {node} of release.followers)
		counts.set(node, (counts.get(node) ?? 0) + 1);
	return release.followers.map(follower => ({
		...follower,
		id: `${follower.node}/${follower.id}`,
		state: follower.state === 'stopped' && !liveHosts.has(follower.node)
			? 'off' : follower.state,
		label: counts.get(follower.node) === 1 ? follower.node
			: `${follower.node}:${follower.directory ?? follower.id}`,
	})).sort((a, b) => byName(a.label, b.label));
}

function roleOf(hash, release) {
	if (hash === null || release.state in NO_RELEASE)
		return '';
	return hash === release.candidate ? 'candidate'
		: hash === release.stable ? 'stable' : 'other';
}

function rowsOf(followers, release) {
	const rows = new Map();
	const isCandidate = row => row.role === 'candidate';

	for (const follower of followers) {
		const {state, stage, hash, output} = follower;
		const id = JSON.stringify([state, stage, hash, output]);

		if (!rows.has(id))
			rows.set(id, {id, state, stage, hash, output, hosts: [],
				role: roleOf(hash, release)});
		rows.get(id).hosts.push(follower);
	}
	return [...rows.values()].sort((a, b) =>
		RANKS.indexOf(a.state) - RANKS.indexOf(b.state) || isCandidate(b) - isCandidate(a));
}

function makeRow() {
	const hosts = element('ul');
	const row = element('tr', '', element('td', 'state'),
		element('td', 'files', element('code'), ' ', element('span')),
		element('td', 'hosts', hosts, element('pre')));

	row.setAttribute('role', 'row');
	for (const cell of row.cells)
		cell.setAttribute('role', 'cell');
	row.showHosts = keptList(hosts, () => element('li'), (node, host) => {
		setText(node, host.label);
		node.title = host.directory ?? '';
	});
	return row;
}

function updateRow(row, {state, stage, hash, role, output, hosts, isExpanded}) {
	const rest = isExpanded ? 0 : hosts.length - HOSTS_MAX;
	const pre = row.querySelector('pre');

	row.dataset.state = state;
	setText(row.cells[0], stage ? `${stage} ${state}` : state);
	setHash(row.cells[1].firstChild, hash);
	setText(row.cells[1].lastChild, role);
	row.showHosts(rest <= 0 ? hosts
		: [...hosts.slice(0, HOSTS_MAX), {id: '', label: `and ${whole(rest)} more`}]);
	pre.hidden = !output;
	setText(pre, output ?? '');
}

// --- progress ---

// Counts the live followers, each in one of done, failed, active and rest.
function progressOf(followers, {candidate, stable}) {
	const progress = {done: 0, failed: 0, active: 0, rest: 0};

	for (const follower of followers.filter(isLive)) {
		if (isProblem(follower))
			progress.failed++;
		// Each batch makes the earlier ones confirm again; they still run the release.
		else if (follower.hash !== null && follower.hash === (candidate ?? stable))
			progress.done++;
		else
			progress[candidate === null || follower.admitted ? 'active' : 'rest']++;
	}
	return progress;
}

function summaryOf(followers, release, {done, failed}) {
	const live = followers.filter(isLive).length;
	const share = `${whole(done)} of ${count(live, 'running follower')}`;
	const rollout = release.abandoned ? 'Rollout abandoned by its pusher' : 'Rollout';

	if (release.state in NO_RELEASE)
		return NO_RELEASE[release.state];
	return (release.state === 'rollout' ? `${rollout}: the candidate is on ${share}`
		: live === 0 ? 'No follower is running' : `The stable release is on ${share}`) +
		(failed > 0 ? `; ${count(failed, 'problem')}` : '');
}

// --- releases ---

function makeRelease({name}) {
	const node = byId('release-template').content.firstElementChild.cloneNode(true);

	setText(node.querySelector('h3'), name);
	node.querySelector('table').setAttribute('aria-label', `Followers of ${name}`);
	node.querySelector('button').addEventListener('click', () => {
		if (!expanded.delete(name))
			expanded.add(name);
		show();
	});
	node.showRows = keptList(node.querySelector('tbody'), makeRow, updateRow);
	return node;
}

function updateBundle(node, hash, {author, time, message = ''} = {}) {
	const ms = Date.parse(time);

	node.hidden = !hash;
	setHash(node.querySelector('code'), hash);
	setText(node.querySelector('bdi'), author ? `by ${author}` : '');
	setText(node.querySelector('time'), Number.isNaN(ms) ? '' : exactTime(ms));
	setText(node.querySelector('.message'), message.trim());
}

function updateRelease(node, release) {
	const part = selector => node.querySelector(selector);
	// Without access to all keys, the followers would look as if they had stopped.
	const isKnown = 'state' in release && !event.refused;
	const followers = isKnown ? followersOf(release) : [];
	const progress = progressOf(followers, release);
	const rows = rowsOf(followers, release);
	const isExpanded = expanded.has(release.name);

	for (const role of ['stable', 'candidate'])
		updateBundle(part(`.${role}`), release[role], release[`${role}_bundle`]);
	setText(part('.summary'), isKnown ? summaryOf(followers, release, progress) : '');
	part('.summary').classList.toggle('problem',
		progress.failed > 0 || release.abandoned === true || release.state === 'invalid');
	part('.progress').hidden = !isKnown || release.state !== 'rollout';
	for (const [name, n] of Object.entries(progress))
		part(`.progress .${name}`).style.flexGrow = n;
	part('table').hidden = rows.length === 0;
	node.showRows(rows.slice(0, isExpanded ? undefined : ROWS_MAX)
		.map(row => ({...row, isExpanded})));
	part('button').hidden = rows.length <= ROWS_MAX &&
		rows.every(row => row.hosts.length <= HOSTS_MAX);
	setText(part('button'), isExpanded ? 'Show fewer' : `Show all ${whole(followers.length)}`);
}

function show() {
	const note = event.refused && event.items.length === 0
		? `Releases cannot be shown: ${event.refused}`
		: !hasValues ? 'Hashes and followers are hidden without rumor-web --values.'
		: event.refused ? `Followers cannot be shown: ${event.refused}`
		: event.truncated ? 'There are too many to show all; use rumor release status.' : '';

	byId('releases').hidden = event.items.length === 0 && !event.refused;
	setText(byId('releases-note'), note);
	showItems(event.items.map(release => ({...release, id: release.name}))
		.sort((a, b) => byName(a.name, b.name)));
}

export function startReleases(values) {
	hasValues = values;
}

export function showReleases(data) {
	setStale('releases', false);
	event = data;
	show();
}

// Distinguishes a follower that was stopped from a host that is off.
export function noteLiveHosts(members) {
	liveHosts = new Set(members.filter(({state}) => state === 'alive' || state === 'suspect')
		.map(member => member.name));
	show();
}
