// SPDX-License-Identifier: MIT
// What this node holds, and how fast its counters grow.
import {byId, element, setText} from './dom.js';
import {duration, short, size, whole} from './format.js';

// Of each rate, as many as two minutes have.
const SAMPLE_COUNT = 60;
const SVG = 'http://www.w3.org/2000/svg';

const bytes = traffic => traffic.datagram_bytes_in + traffic.datagram_bytes_out +
	traffic.stream_bytes_in + traffic.stream_bytes_out;

const RATES = [
	['Datagrams', status => status.traffic.datagrams_in + status.traffic.datagrams_out,
		rate => `${short(rate)}/s`],
	['Traffic', status => bytes(status.traffic), rate => `${size(rate)}/s`],
	['Requests', status => status.control.requests, rate => `${short(rate)}/s`],
].map(([label, counter, text]) => ({label, counter, text, samples: []}));

const FIGURES = [
	['Keys', status => whole(status.keys)],
	['State size', status => size(status.state_bytes)],
	['On disk', status => !status.storage.kept ? 'disabled'
		: status.storage.failing ? 'failing' : size(status.storage.file_bytes)],
	['Quorum', status => !status.quorum.available ? 'no'
		: status.quorum.stalled ? 'stalled' : 'yes'],
	['Uptime', status => duration(status.node.uptime_ms)],
].map(([label, text]) => ({label, text}));

let last = null;

function add(figure) {
	const term = element('dt', '', figure.label);
	const line = document.createElementNS(SVG, 'svg');

	figure.value = element('dd');
	if (figure.samples) {
		figure.path = document.createElementNS(SVG, 'path');
		line.setAttribute('viewBox', `0 0 ${SAMPLE_COUNT - 1} 1`);
		line.setAttribute('preserveAspectRatio', 'none');
		line.setAttribute('aria-hidden', 'true');
		line.append(figure.path);
	}
	byId('figures-list').append(element('div', '', term,
		...(figure.samples ? [line] : []), figure.value));
}

// The newest sample is at the right; the bottom is 0.
function draw({path, samples}) {
	const max = Math.max(...samples) || 1;
	const first = SAMPLE_COUNT - samples.length;
	const points = samples.map((sample, i) =>
		`L${first + i} ${(1 - sample / max).toFixed(3)}`);

	path.setAttribute('d', `M${first} 1${points.join('')}V1Z`);
}

// Counters begin anew with the daemon.
function measure(rate, status) {
	const seconds = (status.node.uptime_ms - last.node.uptime_ms) / 1000;
	const grown = rate.counter(status) - rate.counter(last);

	if (seconds <= 0 || grown < 0)
		return;
	rate.samples.push(grown / seconds);
	rate.samples.splice(0, rate.samples.length - SAMPLE_COUNT);
	setText(rate.value, rate.text(rate.samples.at(-1)));
	draw(rate);
}

export function showFigures(status) {
	for (const figure of FIGURES)
		setText(figure.value, figure.text(status));
	if (last !== null)
		for (const rate of RATES)
			measure(rate, status);
	last = status;
}

[...RATES, ...FIGURES].forEach(add);
RATES.forEach(rate => setText(rate.value, '–'));
