// SPDX-License-Identifier: MIT
// npm's consul for consul-clients.test. Arguments: a port for writes, one for reads, a token.
import {on} from 'node:events';
import {createRequire} from 'node:module';

// Unlike import, require searches NODE_PATH.
const Consul = createRequire(import.meta.url)('consul');
const [writePort, readPort, token] = process.argv.slice(2);
const writer = new Consul({port: writePort, defaults: {token}});
const reader = new Consul({port: readPort});
const key = 'node/counter';

function equal(name, ...results) {
	const [wanted, got] = results.map(result => JSON.stringify(result));
	console.log(wanted === got ? `ok - ${name}` : `not ok - ${name}\nwanted ${wanted}, got ${got}`);
}

const watch = reader.watch({method: reader.kv.get, options: {key}});
const timeoutMs = 60000 * Number(process.env.TEST_TIME_FACTOR || 1);
const changes = on(watch, 'change', {signal: AbortSignal.timeout(timeoutMs)});

// A watch may skip values.
async function watched(name, wanted) {
	while ((await changes.next()).value[0]?.Value !== wanted);
	console.log(`ok - a watch on another node reports ${name}`);
}

await watched('an absent key', undefined);
equal('set', true, await writer.kv.set(key, '0'));
await watched('a new key', '0');

// A number of JavaScript cannot hold an index above 2^53.
const results = [];
for (let i = 0; i < 20; i++) {
	const entry = await writer.kv.get(key);
	results.push(await writer.kv.set(key, `${Number(entry.Value) + 1}`, {cas: entry.ModifyIndex}));
}
equal('20 uncontended cas calls succeed', Array(20).fill(true), results);
await watched('the last of them', '20');
equal('get', '20', (await reader.kv.get(key)).Value);
equal('keys', [key], await reader.kv.keys('node/'));
await writer.kv.del(key);
await watched('a delete', undefined);
watch.end();

const nodes = async options => (await reader.health.service(options)).map(entry => entry.Node.Node);
equal('health', ['a', 'b'], await nodes({service: 'web'}));
equal('health of the passing instances', ['a'], await nodes({service: 'web', passing: true}));
