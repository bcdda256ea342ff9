// SPDX-License-Identifier: MIT
// The instances of each service. Long lists are rendered in steps; the filter searches all.
import {byId, element, keptList, setStale, setText} from './dom.js';
import {count, whole} from './format.js';

// How many are shown at first, and how many each press of the button adds.
const SERVICES = {first: 6, step: 50};
const INSTANCES = {first: 8, step: 200};

// With fewer instances, the filter is hidden.
const FILTER_MIN = SERVICES.first + 1;

const filter = byId('services-filter');
const showItems = keptList(byId('services-list'), makeService, updateService);
const limitServices = limiter(byId('services-more'), SERVICES, 'service');
const {compare} = new Intl.Collator('en', {numeric: true});

let event = {};
let instances = [];
let hasValues = true;

// Returns a function that shortens a list, and makes the button offer the rest.
function limiter(button, {first, step}, noun) {
	let limit = first;
	let rest = 0;

	button.addEventListener('click', () => {
		limit = rest > 0 ? limit + step : first;
		show();
	});
	return list => {
		rest = list.length - limit;
		button.hidden = list.length <= first;
		setText(button, rest > 0 ? `Show ${count(Math.min(rest, step), `more ${noun}`)}`
			: `Show fewer ${noun}s`);
		return list.slice(0, limit);
	};
}

// --- instances ---

function targetOf({address, port}) {
	if (address === undefined)
		return '';
	return address.includes(':') ? `[${address}]:${port}` : `${address}:${port}`;
}

function matches(instance, words) {
	const {name, node, state, reason = '', tags = []} = instance;
	const text = [name, node, targetOf(instance), state, reason, ...tags].join(' ').toLowerCase();

	return words.every(word => text.includes(word));
}

function makeRow() {
	const tags = element('ul');
	const row = element('tr', '', element('td', 'node'),
		element('td', 'target', element('code')),
		element('td', 'state', element('span'), element('p')), element('td', 'tags', tags));

	row.setAttribute('role', 'row');
	for (const cell of row.cells)
		cell.setAttribute('role', 'cell');
	row.showTags = keptList(tags, () => element('li'), (node, {id}) => setText(node, id));
	return row;
}

function updateRow(row, instance) {
	setText(row.cells[0], instance.node);
	setText(row.cells[1].firstChild, targetOf(instance));
	row.dataset.state = instance.state;
	setText(row.cells[2].firstChild, instance.state);
	setText(row.cells[2].lastChild, instance.reason ?? '');
	row.showTags((instance.tags ?? []).map(id => ({id})));
}

// --- services ---

const isPassing = instance => instance.state === 'passing';

// Services with an instance that is not passing come first, as do those instances.
function servicesOf(found) {
	const services = new Map();

	for (const instance of found) {
		if (!services.has(instance.name))
			services.set(instance.name, {id: instance.name, rows: []});
		services.get(instance.name).rows.push(instance);
	}
	return [...services.values()];
}

function makeService({id}) {
	const node = byId('service-template').content.firstElementChild.cloneNode(true);

	setText(node.querySelector('h3'), id);
	node.querySelector('table').setAttribute('aria-label', `Instances of ${id}`);
	node.showRows = keptList(node.querySelector('tbody'), makeRow, updateRow);
	node.limitRows = limiter(node.querySelector('button'), INSTANCES, 'instance');
	return node;
}

function updateService(node, {rows}) {
	const nodes = count(new Set(rows.map(instance => instance.node)).size, 'node');
	const passing = rows.filter(isPassing).length;
	const total = `${count(rows.length, 'instance')} on ${nodes}`;

	setText(node.querySelector('.head p'),
		passing === rows.length ? total : `${total}, ${passing > 0 ? whole(passing) : 'none'} passing`);
	node.showRows(node.limitRows(rows).map((instance, i) =>
		({...instance, id: `${instance.node} ${targetOf(instance) || i}`})));
}

function note() {
	return [
		!hasValues && 'Addresses, tags and reasons are hidden without rumor-web --values.',
		event.truncated && 'There are too many instances to show all.',
		event.invalid > 0 && `Ignoring ${count(event.invalid, 'invalid key')}.`,
		(event.truncated || event.invalid > 0) && 'For details, run rumor service list.',
	].filter(Boolean).join(' ');
}

function show() {
	const words = filter.value.toLowerCase().split(/\s+/).filter(Boolean);
	const found = instances.filter(instance => matches(instance, words));
	const services = servicesOf(found);

	byId('services').hidden = instances.length === 0 && !event.truncated;
	byId('services').classList.toggle('valueless', !hasValues);
	filter.hidden = instances.length < FILTER_MIN && words.length === 0;
	setText(byId('services-count'), words.length === 0 ? count(services.length, 'service')
		: `${whole(found.length)} of ${count(instances.length, 'instance')}`);
	setText(byId('services-note'), note());
	showItems(limitServices(services));
}

export function startServices(values) {
	hasValues = values;
}

export function showServices(data) {
	setStale('services', false);
	event = data;
	instances = data.items.map(item => ({...item, state: 'passing'})).concat(data.inactive ?? []);
	instances.sort((a, b) =>
		isPassing(a) - isPassing(b) || compare(a.name, b.name) || compare(a.node, b.node));
	show();
}

filter.addEventListener('input', show);
