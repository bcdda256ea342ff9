#!/usr/bin/env node
// SPDX-License-Identifier: MIT
// A live Map of the keys with a prefix. Copy this file into an application:
//
//     const config = new LiveConfig('app/');
//     await config.wait(30);
//     const port = Number(config.get('app/port') ?? 8080);
//
// A value is a string, or a Buffer if it is binary. The last values stay while the daemon is away
// or has lost its state. close() lets the process exit.
//
// Changes appear together once no key has changed for `debounce` seconds, or at the latest after
// ten times as long. So an import is normally seen whole, but a slow one is not: keys arrive in any
// order.
//
// As a program, `live-config.mjs PREFIX` prints the map after each change.
import {once} from 'node:events';
import {createConnection} from 'node:net';
import {basename, dirname, join} from 'node:path';
import {setImmediate as afterInput, setTimeout as sleep} from 'node:timers/promises';
import {isDeepStrictEqual} from 'node:util';

const DEBOUNCE_COUNT_MAX = 10;
const TIMER_MS_MAX = 2 ** 31 - 1; // setTimeout() takes a longer time for 1 ms

export class LiveConfig extends Map {
	#path = process.env.RUMOR_SOCKET || '/run/rumord/control.sock';
	#sources = new Map(); // the ID of the daemon state that last had each key
	#pending = new Map(); // the latest change of each key, until it is published
	#deadlineMs; // for publishing those
	#debounceMs;
	#timer;
	#isClosed = false;
	#problem = '';
	#socket;
	#onChange;
	#loaded;
	#onLoad; // null once the keys have been loaded

	// Calls onChange(config), first when the keys have been loaded.
	constructor(prefix, onChange = () => {}, {debounce = 0.2} = {}) {
		super();
		this.#debounceMs = debounce * 1000;
		this.#onChange = onChange;
		this.#loaded = new Promise(resolve => { this.#onLoad = resolve; });
		this.#run(prefix);
	}

	// Resolves once the keys have been loaded. A timeout above 24 days, such as Infinity, is none.
	wait(seconds = 30) {
		return new Promise((resolve, reject) => {
			const fail = () => reject(new Error(this.#problem || 'rumord has not synced'));
			const timeoutMs = seconds * 1000;
			const timer = timeoutMs > TIMER_MS_MAX ? undefined : setTimeout(fail, timeoutMs);
			this.#loaded.then(() => clearTimeout(timer)).then(resolve);
		});
	}

	close() {
		this.#isClosed = true;
		clearTimeout(this.#timer);
		this.#socket.destroy();
	}

	async #run(prefix) {
		while (!this.#isClosed) {
			try {
				await this.#connect(this.#path).catch(error => {
					if (error.code !== 'EACCES' || this.#isClosed) throw error;
					// 0.7 requires the group rumord.
					return this.#connect(join(dirname(this.#path), 'ro.sock'));
				});
				await this.#follow(prefix);
			} catch (error) {
				if (this.#isClosed) return;
				if (error.message !== this.#problem)
					console.warn(`cannot watch ${prefix}: ${error.message}; retrying`);
				this.#problem = error.message;
			}
			await sleep(500);
		}
	}

	#connect(path) {
		this.#socket = createConnection({path}).setEncoding('utf8');
		return once(this.#socket, 'connect');
	}

	#send(method, params = {}) {
		this.#socket.write(JSON.stringify({jsonrpc: '2.0', id: method, method, params}) + '\n');
	}

	// Returns when it is time to reconnect.
	async #follow(prefix) {
		let status;
		let listed = new Map(); // null after the first listing
		// Until the node has synced, it may lack keys.
		this.#send('cluster.wait', {synced: true, timeout_ms: 10000});
		for await (const {id, method, params, result, error} of receive(this.#socket)) {
			if (error) throw new Error(error.message);
			if (id === 'cluster.wait') {
				this.#send('cluster.status');
			} else if (id === 'cluster.status') {
				status = result;
				this.#send('kv.watch', {prefix});
			} else if (method === 'kv.changed') {
				if (listed) listed.set(params.key, params);
				else this.#collect([params], status);
			} else if (id === 'kv.watch') {
				// A key that was not listed is gone, unless the node has lost its state.
				const unlisted = [...this.#sources.keys()].filter(key => !listed.has(key));
				const gone = unlisted.filter(key =>
					status.synced_from_peer || this.#sources.get(key) === status.node.state_id);
				this.#collect([...listed.values(), ...gone.map(key => ({key, gone: true}))], status);
				listed = null;
				// Ask again, until the node has synced from a peer.
				if (gone.length < unlisted.length)
					throw new Error('rumord has lost its state; keeping the keys that it lacks');
				this.#problem = '';
			}
		}
	}

	#collect(changes, status) {
		if (this.#pending.size === 0)
			this.#deadlineMs = performance.now() + DEBOUNCE_COUNT_MAX * this.#debounceMs;
		for (const change of changes) {
			this.#pending.set(change.key, change);
			if (change.gone) this.#sources.delete(change.key);
			else this.#sources.set(change.key, status.node.state_id);
		}
		if (this.#onLoad) this.#publish();
		else this.#schedule();
	}

	#schedule() {
		const remainingMs = Math.max(0, this.#deadlineMs - performance.now());
		clearTimeout(this.#timer);
		const timer = setTimeout(async () => {
			// If the event loop was blocked, more changes may be waiting in the socket.
			await afterInput();
			const isDue = this.#timer === timer || remainingMs <= this.#debounceMs;
			if (isDue && !this.#isClosed) this.#publish();
		}, Math.min(this.#debounceMs, remainingMs));
		this.#timer = timer;
	}

	#publish() {
		let hasChanged = this.#onLoad !== null;
		for (const {key, gone, value, value_b64} of this.#pending.values()) {
			const old = this.get(key);
			if (gone) this.delete(key);
			else this.set(key, value ?? Buffer.from(value_b64, 'base64'));
			hasChanged ||= !isDeepStrictEqual(old, this.get(key));
		}
		this.#pending.clear();
		clearTimeout(this.#timer);
		this.#onLoad?.();
		this.#onLoad = null;
		if (hasChanged) Promise.resolve(this).then(this.#onChange).catch(console.error);
	}
}

// Drops an unfinished line, which a daemon leaves if it is killed. Closes the socket at the end.
async function* receive(socket) {
	let unfinished = '';
	for await (const chunk of socket) {
		const lines = chunk.split('\n');
		lines[0] = unfinished + lines[0];
		unfinished = lines.pop();
		for (const line of lines) yield JSON.parse(line);
	}
}

function show(config) {
	const entries = [...config].map(([key, it]) => [key, Buffer.isBuffer(it) ? [...it] : it]);
	// Text from other hosts may contain terminal escape sequences.
	console.log(JSON.stringify(Object.fromEntries(entries)).replace(/[^ -~]/g,
		unit => '\\u' + unit.charCodeAt(0).toString(16).padStart(4, '0')));
}

if (basename(process.argv[1] ?? '') === 'live-config.mjs') {
	if (process.argv.length !== 3) {
		console.error('usage: live-config.mjs PREFIX');
		process.exit(1);
	}
	process.stdout.on('error', () => process.exit());
	new LiveConfig(process.argv[2], show);
}
