// SPDX-License-Identifier: MIT
// Listens to what rumor-web tells, and says whether all is well.
import {byId, element, keptList, setText} from './dom.js';
import {showFigures} from './figures.js';
import {count, timeOfDay} from './format.js';
import {keyChanged, startKeys} from './keys.js';
import {showMembers, showVoters} from './members.js';
import {noteLiveHosts, showReleases, startReleases} from './releases.js';
import {showServices, startServices} from './services.js';
import {addChange, addReach, forgetWrites} from './writes.js';

const AGAIN_MS = 500;

// The status comes every 2 s, so a connection without it is dead.
const SILENCE_MS = 10000;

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
let silence = null;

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

function showDown(who, why) {
	const last = seenMs === null ? ''
		: ` The data below is from ${timeOfDay(seenMs)}.`;

	show('down', `${who} is not responding`,
		`${why}. For details, run systemctl status ${who} on the host. ` +
			`This page reconnects automatically.${last}`);
}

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
}

// --- what rumor-web tells ---

const HANDLERS = {
	setup({version, values}) {
		forgetWrites();
		setText(byId('version'), `rumor-web ${version}`);
		startKeys(values);
		startReleases(values);
		startServices(values);
	},
	status(status) {
		if (status.down)
			showDown('rumord', status.down);
		else
			showStatus(status);
	},
	members(members) {
		byId('main').hidden = false;
		showMembers(members);
		noteLiveHosts(members);
	},
	change(change) {
		addChange(change);
		keyChanged(change.key);
	},
	reach: addReach,
	releases: showReleases,
	services: showServices,
};

function connect(isAgain) {
	const source = new EventSource('events');
	let isOpen = false;

	function connectAgain() {
		clearTimeout(silence);
		source.close();
		setTimeout(connect, AGAIN_MS, !isOpen);
	}

	source.addEventListener('open', () => {
		isOpen = true;
	});
	source.addEventListener('error', () => {
		if (isAgain && !isOpen)
			showDown('rumor-web', 'The connection was lost');
		connectAgain();
	});
	for (const [name, handle] of Object.entries(HANDLERS))
		source.addEventListener(name, event => handle(JSON.parse(event.data)));
	source.addEventListener('status', event => {
		clearTimeout(silence);
		if (!JSON.parse(event.data).down)
			silence = setTimeout(connectAgain, SILENCE_MS);
	});
}

connect(false);
