// SPDX-License-Identifier: MIT
// Listens to what rumor-web tells, and says whether all is well.
import {byId, element, keptList, setStale, setText} from './dom.js';
import {showFigures} from './figures.js';
import {count, exactTime} from './format.js';
import {keyChanged, pollKeys, revealKeys, startKeys} from './keys.js';
import {showMembers, showVoters} from './members.js';
import {noteLiveHosts, showReleases, startReleases} from './releases.js';
import {showServices, startServices} from './services.js';
import {listen} from './stream.js';
import {addChange, addReach, forgetWrites, showChanges} from './writes.js';

const ICONS = {well: 'icon.svg', problem: 'icon-problem.svg', down: 'icon-down.svg'};

const showReasons = keptList(byId('reasons'),
	() => element('li', '', element('b'), element('code'), element('span')),
	(row, {problem, reason, message}) => {
		row.className = problem ? 'problem' : 'note';
		setText(row.children[0], problem ? 'Problem' : 'Note');
		setText(row.children[1], reason);
		setText(row.children[2], message);
	});

let node = '';
let seenMs = null; // when the daemon answered last
let hasValues = false;

// --- the verdict ---

function show(state, verdict, about, reasons = []) {
	const icon = document.querySelector('link[rel=icon]');

	document.body.dataset.state = state;
	document.title = `${verdict}${node && ` · ${node}`}`;
	if (icon.getAttribute('href') !== ICONS[state])
		icon.setAttribute('href', ICONS[state]);
	setText(byId('verdict'), verdict);
	setText(byId('about'), about);
	showReasons(reasons.map(reason => ({...reason, id: reason.reason})));
}

function showDown(verdict, why) {
	const last = seenMs === null ? '' : ` The data below is from ${exactTime(seenMs)}.`;

	show('down', verdict, `${why}. This page reconnects automatically.${last}`);
}

const showUnreachable = (who, why) => showDown(`${who} is not responding`,
	`${why}. For details, run systemctl status ${who} on the host`);

function aboutMembers({members: {alive, suspect, dead}, node: {name, cluster}, initialized}) {
	const all = alive + suspect + dead;

	if (initialized === false)
		return `${name} has not received the cluster's data yet, ` +
			'so members and keys may be missing below.';
	if (all === 1)
		return `${name} is the only member of its cluster. To add a host, ` +
			'run here: rumor invite | ssh HOST sudo rumor accept';
	return `${name} sees ${alive === all ? `all ${all}` : `${alive} of ${all}`} members ` +
		`of cluster “${cluster}” as alive.`;
}

function showStatus(status) {
	const {ok} = status.verdict;
	const reasons = status.verdict.reasons.filter(reason => !reason.cause);
	const problems = reasons.filter(reason => reason.problem).length;

	node = status.node.name;
	seenMs = Date.now();
	show(ok ? 'well' : 'problem', !ok ? count(problems, 'problem')
		: reasons.length === 0 ? 'Healthy'
		: `Healthy, with ${count(reasons.length, 'note')}`, aboutMembers(status), reasons);
	showFigures(status);
	showVoters(status.quorum);
	showChanges();
	pollKeys();
}

// --- what rumor-web tells ---

// Changes may have been missed, so each section is stale until its data has come again.
function reset() {
	for (const id of ['members', 'releases', 'services', 'keys'])
		setStale(id, true);
	startKeys(hasValues);
}

const HANDLERS = {
	setup({version, values}) {
		hasValues = values;
		forgetWrites();
		setText(byId('version'), `rumor-web ${version}`);
		startReleases(values);
		startServices(values);
		reset();
	},
	reset,
	lost({isFull}) {
		if (isFull)
			showDown('Too many pages are open', 'rumor-web serves 32 browsers at once; close another');
		else
			showUnreachable('rumor-web', 'The connection was lost');
	},
	status(status) {
		if (status.down)
			showUnreachable('rumord', status.down);
		else
			showStatus(status);
	},
	members(members) {
		byId('main').hidden = false;
		showMembers(members);
		noteLiveHosts(members);
		revealKeys();
	},
	change(change) {
		addChange(change);
		keyChanged(change);
	},
	reach: addReach,
	releases: showReleases,
	services: showServices,
};

listen((name, data) => HANDLERS[name]?.(data));
