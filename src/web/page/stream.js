// SPDX-License-Identifier: MIT
// The events of rumor-web. A browser opens only six connections to a server, so its tabs
// share a stream: each opens one when it has none, and all follow the newest.

const RETRY_MS = 500;
const CHECK_MS = 1000;

// The status comes every 2 s, or every 7 s if the daemon hangs.
const SILENCE_MS = 10000;

const tabs = new BroadcastChannel(location.pathname);

let onEvent;
let followed = 0; // the ID of a stream, which grows with the time of its opening
let own = null; // the AbortController of this tab's stream
let retry = null;
let heardMs = Date.now(); // by the wall clock, since timers stop while a computer sleeps

function follow(id) {
	clearTimeout(retry);
	own?.abort();
	own = null;
	followed = id;
}

function receive({id, name, data}) {
	checkSilence();
	if (name === 'setup' && id > followed)
		follow(id);
	if (id !== followed)
		return;
	if (name === 'status' || name === 'lost') {
		heardMs = Date.now();
		// In a background tab, an interval may run only once a minute.
		setTimeout(checkSilence, SILENCE_MS + CHECK_MS);
	}
	if (name === 'end') {
		follow(0);
		// At random, so that one tab comes first; each new stream makes all read their keys.
		retry = setTimeout(connect, RETRY_MS * (1 + 2 * Math.random()));
	} else {
		onEvent(name, data);
	}
}

function share(id, name, data) {
	tabs.postMessage({id, name, data});
	receive({id, name, data});
}

// An EventSource would not tell why a request was refused.
async function readEvents(id, response) {
	const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
	const read = () => reader.read().then(chunk => chunk.value, () => undefined);
	let rest = '';

	for (let text = await read(); text !== undefined; text = await read()) {
		const blocks = (rest + text).split('\n\n');

		rest = blocks.pop();
		for (const match of blocks.map(block => /^event: (\w+)\ndata: (.*)/s.exec(block)))
			if (match)
				share(id, match[1], JSON.parse(match[2]));
	}
}

async function connect() {
	const id = Date.now() + Math.random();

	follow(id);
	own = new AbortController();

	const response = await fetch('events', {signal: own.signal, cache: 'no-store'})
		.catch(() => null);

	if (response?.ok) {
		await readEvents(id, response);
	} else {
		const text = await response?.text().catch(() => '');

		receive({id, name: 'lost', data: {isFull: text?.startsWith('too many pages')}});
	}
	share(id, 'end');
}

function checkSilence() {
	if (Math.abs(Date.now() - heardMs) < SILENCE_MS)
		return;
	heardMs = Date.now();
	onEvent('lost', {});
	connect();
}

// Calls handler(name, data) for the events in rumor-web(8), and with "lost" while none arrive.
export function listen(handler) {
	onEvent = handler;
	tabs.addEventListener('message', event => receive(event.data));
	setInterval(checkSilence, CHECK_MS);
	document.addEventListener('visibilitychange', checkSilence);
	for (const name of ['pagehide', 'freeze'])
		window.addEventListener(name, () => own && share(followed, 'end'), {capture: true});
	connect();
}
