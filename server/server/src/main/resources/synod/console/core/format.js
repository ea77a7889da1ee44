// Numbers and times for people. Measured values have three significant digits; counts are exact.
export const NONE = '–';

const exact = new Intl.NumberFormat('en-US');
const rounded = new Intl.NumberFormat('en-US', {maximumSignificantDigits: 3});
const orNone = format => value => value == null ? NONE : format(value);

export const count = orNone(value => exact.format(value));
export const amount = orNone(value => rounded.format(Math.round(value * 100) / 100));
export const rate = orNone(value => `${amount(value)}/s`);
export const percent = orNone(share => `${(share * 100).toFixed(share < 0.1 && share > 0 ? 1 : 0)} %`);
export const plural = (value, one, many = `${one}s`) => `${count(value)} ${value === 1 ? one : many}`;

export const bytes = orNone(value => {
    const step = Math.min(4, Math.max(0, Math.floor(Math.log2(value || 1) / 10)));
    return `${amount(value / 1024 ** step)} ${['B', 'KiB', 'MiB', 'GiB', 'TiB'][step]}`;
});

export const millis = orNone(value => value < 1_000 ? `${amount(value)} ms` : value < 60_000 ? `${amount(value / 1_000)} s` : span(value));

/** Returns a longer time in whole units, such as "2 h 5 min". */
export const span = orNone(value => {
    const seconds = Math.max(0, Math.floor(value / 1_000));
    const parts = [[Math.floor(seconds / 86_400), 'd'], [Math.floor(seconds / 3_600) % 24, 'h'], [Math.floor(seconds / 60) % 60, 'min']];
    const first = parts.findIndex(([number]) => number > 0);
    return first < 0 ? `${seconds} s` : parts.slice(first, first + 2).map(part => part.join(' ')).join(' ');
});

const AGE_PART = /(\d+(?:\.\d+)?) ?(s(?:ec(?:ond)?s?)?|m(?:in(?:ute)?s?)?|h(?:ours?)?|d(?:ays?)?) ?/g;
const UNIT_MILLIS = {s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000};

/** Reads an age such as "90s", "1h30m" or "10 minutes ago". A bare number is minutes. Returns milliseconds, or null. */
export function parseAge(typed) {
    const text = typed.trim().toLowerCase().replace(/ ago$/, '').replace(/^[\d.]+$/, '$&m');
    return text === '' || text.replace(AGE_PART, '') !== '' ? null
        : Math.round([...text.matchAll(AGE_PART)].reduce((sum, [, number, unit]) => sum + number * UNIT_MILLIS[unit[0]], 0));
}

const two = number => String(number).padStart(2, '0');

export function clock(time) {
    const date = new Date(time);
    return [date.getHours(), date.getMinutes(), date.getSeconds()].map(two).join(':');
}

/** Returns the local time as the command line prints it, such as "2030-01-31 14:05:30.123 +01:00". */
export function exactTime(time) {
    const east = -new Date(time).getTimezoneOffset();
    const local = new Date(time + east * 60_000).toISOString().slice(0, -1).replace('T', ' ');
    return `${local} ${east < 0 ? '-' : '+'}${two(Math.floor(Math.abs(east) / 60))}:${two(Math.abs(east) % 60)}`;
}

/** Returns the local time, with the date unless it is today. */
export function moment(time) {
    const date = new Date(time);
    const day = `${date.getFullYear()}-${two(date.getMonth() + 1)}-${two(date.getDate())} `;
    return (date.toDateString() === new Date().toDateString() ? '' : day) + clock(time);
}

/** Returns a text such as "servers 1, 3". */
export const serverList = ids => `${ids.length === 1 ? 'server' : 'servers'} ${ids.toSorted((a, b) => a - b).join(', ')}`;

export const capital = text => text.charAt(0).toUpperCase() + text.slice(1);

/** Turns a message of the server into a sentence. A first word that is a name or a key keeps its case. */
export const sentence = text => (/^[a-z]+[ :]/.test(text) ? capital(text) : text) + (/[.?!]$/.test(text) ? '' : '.');

export const parentOf = path => path.slice(0, path.lastIndexOf('/')) || '/';
export const childOf = (path, name) => `${path === '/' ? '' : path}/${name}`;
export const nameOf = path => path.slice(path.lastIndexOf('/') + 1) || '/';

/** Returns true if the path is the root of this subtree, or below it. The root must not be /. */
export const isWithin = (root, path) => `${path}/`.startsWith(`${root}/`);

/** Only the servers write the fences of locks and the member list. */
export const isWritable = path => !isWithin('/synod/fences', path) && path !== '/zookeeper/config';

/** Returns the text of a URL-encoded name, such as those of Dubbo's providers; null for any other name. */
export function decodedName(name) {
    try {
        return /%[0-9a-f]{2}/i.test(name) ? decodeURIComponent(name) : null;
    } catch {
        // The percent signs have another meaning.
        return null;
    }
}

/** Returns the root, the other ancestors, and the path itself. */
export const lineage = path => path === '/' ? ['/'] : [...lineage(parentOf(path)), path];
