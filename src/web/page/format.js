// SPDX-License-Identifier: MIT
// Quantities as text, in the units that rumor(1) prints.

const number = new Intl.NumberFormat('en');
const time = new Intl.DateTimeFormat('en-GB',
	{hour: '2-digit', minute: '2-digit', second: '2-digit'});
const day = new Intl.DateTimeFormat('en-GB', {day: 'numeric', month: 'short'});
const exact = new Intl.DateTimeFormat('en-GB', {dateStyle: 'medium', timeStyle: 'medium'});

const DAY_MS = 86400000;
const SCALES = [[DAY_MS, 'd'], [3600000, 'h'], [60000, 'min'], [1000, 's']];

export const count = (n, noun) => `${number.format(n)} ${noun}${n === 1 ? '' : 's'}`;
export const whole = n => number.format(Math.round(n));

export const short = n => n < 100 ? n.toFixed(n < 1 ? 2 : 1) : whole(n);

export const milliseconds = ms => ms < 1000 ? `${short(ms)} ms` : `${short(ms / 1000)} s`;

// In the largest unit that fits, so that it seldom changes.
export function duration(ms) {
	const scale = SCALES.find(([size]) => ms >= size);

	return scale ? `${Math.floor(ms / scale[0])} ${scale[1]}` : '< 1 s';
}

export function size(bytes) {
	const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
	let i = 0;

	for (; bytes >= 1024 && i < units.length - 1; i++)
		bytes /= 1024;
	return `${i === 0 ? whole(bytes) : bytes.toFixed(1)} ${units[i]}`;
}

export const exactTime = ms => exact.format(ms);

// The time of today, or the day. It has to be formatted again tomorrow.
export const moment = ms => (day.format(ms) === day.format(Date.now()) ? time : day).format(ms);
