// The difference between two values, line by line.
import {h, useMemo, useState} from '../core/view.js';
import {plural} from '../core/format.js';
import {indented, isJson, textOf, toHex} from './value.js';

const CONTEXT_LINES = 2;
const MAX_TABLE_CELLS = 1_000_000;
const MORE_ROWS = 500;

/** Divides long lines, so that a change in one of them is easy to find. */
const linesOf = text => text === '' ? [] : text.replaceAll('\r', '␍').split('\n').flatMap(line => line.match(/.{1,400}/gsu) ?? ['']);

function textsOf(from, to) {
    const sides = [from ?? new Uint8Array(), to ?? new Uint8Array()];
    const texts = sides.map(textOf);
    if (texts.includes(null)) {
        return sides.map(toHex);
    }
    const pretty = texts.every(text => text === '' || isJson(text)) ? texts.map(text => text && indented(text)) : texts;
    return pretty[0] === pretty[1] ? texts : pretty;
}

/** Returns [sign, line] for all lines, by the longest common subsequence. Without room for its table, all lines count as changed. */
function align(old, fresh) {
    if (old.length * fresh.length > MAX_TABLE_CELLS || old.length === 0 || fresh.length === 0) {
        return [...old.map(line => ['-', line]), ...fresh.map(line => ['+', line])];
    }
    const common = Array.from({length: old.length + 1}, () => new Uint16Array(fresh.length + 1));
    for (let i = old.length - 1; i >= 0; i--) {
        for (let j = fresh.length - 1; j >= 0; j--) {
            common[i][j] = old[i] === fresh[j] ? common[i + 1][j + 1] + 1 : Math.max(common[i + 1][j], common[i][j + 1]);
        }
    }
    const rows = [];
    for (let i = 0, j = 0; i < old.length || j < fresh.length;) {
        if (old[i] === fresh[j]) {
            rows.push([' ', old[i++]]);
            j++;
        } else if (j === fresh.length || (i < old.length && common[i + 1][j] >= common[i][j + 1])) {
            rows.push(['-', old[i++]]);
        } else {
            rows.push(['+', fresh[j++]]);
        }
    }
    return rows;
}

/** Returns the changed lines with some context. The sign of a row that stands for equal lines is '…'. */
function changedRows(from, to) {
    const [old, fresh] = textsOf(from, to).map(linesOf);
    let start = 0;
    let end = 0;
    while (start < old.length && old[start] === fresh[start]) {
        start++;
    }
    while (end < Math.min(old.length, fresh.length) - start && old.at(-1 - end) === fresh.at(-1 - end)) {
        end++;
    }
    const equal = lines => lines.map(line => [' ', line]);
    const all = [
        ...equal(old.slice(0, start)),
        ...align(old.slice(start, old.length - end), fresh.slice(start, fresh.length - end)),
        ...equal(old.slice(old.length - end)),
    ];
    const isShown = i => i >= 0 && all.slice(Math.max(0, i - CONTEXT_LINES), i + CONTEXT_LINES + 1).some(([sign]) => sign !== ' ');
    const rows = all.flatMap((row, i) => isShown(i) ? [row] : i === 0 || isShown(i - 1) ? [['…', '']] : []);
    return rows.some(([sign]) => sign === '+' || sign === '-') ? rows : [];
}

export function Difference({from, to, maxRows = 200}) {
    const rows = useMemo(() => changedRows(from, to), [from, to]);
    const [limit, setLimit] = useState(maxRows);
    if (rows.length === 0) {
        return h('p.muted', from?.length ? 'The value is the same.' : 'The value is empty.');
    }
    return h('div.difference',
        rows.slice(0, limit).map(([sign, line]) => h({'+': 'ins', '-': 'del'}[sign] ?? 'div', h('span.sign', sign), h('span', line))),
        rows.length > limit && h('button.small', {type: 'button', onClick: () => setLimit(limit + MORE_ROWS)}, `${plural(rows.length - limit, 'more line')}`));
}
