// Small components that all pages use.
import {h, useEffect, useId, useState} from '../core/view.js';
import {hasUnseen} from '../core/escapes.js';
import {clock, moment, NONE} from '../core/format.js';
import {href} from '../core/route.js';
import {Icon} from './icons.js';

/** A section with a heading. tools appear next to the heading. */
export const Card = ({title, tools, children, ...rest}) => h('section.card', rest,
    h('div.card-head', h('h2', title), tools && h('div.tools', tools)),
    children);

/** The level is ok, info, warning or critical. An icon repeats it, so that colour is never the only sign. */
export const Badge = ({level, children}) => h('span.badge', {class: level}, level && h(Icon, {name: level}), children);

export const Notice = ({level = 'info', children, ...rest}) =>
    h('div.notice', {class: level, ...rest}, h(Icon, {name: level}), h('div', children));

export const HAS_SITE = document.documentElement.dataset.learn === 'true';

/** A link to the manual or the playground. Without them, only its content remains. */
export const SiteLink = ({page, children}) => HAS_SITE ? h('a', {href: `learn/${page}`, target: '_blank', rel: 'noopener'}, children) : children;

export const Failure = ({error}) => error ? h(Notice, {level: 'critical', role: 'alert'}, error.message) : null;

export const Empty = ({children}) => h('p.empty', children);

/** Shows an answer of useAnswer with the function in children, or says why there is none. */
export function Loaded({answer, children: show}) {
    return [
        h(Failure, {error: answer.error}),
        answer.data
            ? h('div.stack', {class: answer.error && 'stale'}, show(answer.data))
            : !answer.error && h('p.empty', {'data-loading': true}, 'Loading…'),
    ];
}

/** Shows when an answer was read, and reads it again. */
export const Reload = ({answer}) => h('span.tools',
    answer.at && h('span.muted', `Read at ${clock(answer.at)}`),
    h('button.small', {onClick: answer.reload}, 'Reload'));

export function Time({at}) {
    const utc = at ? new Date(at).toISOString() : null;
    return utc ? h('time', {dateTime: utc, title: utc.replace('T', ' ').replace('Z', ' UTC')}, moment(at)) : NONE;
}

export const PathLink = ({path}) => h('a.mono', {href: href('data', {path})}, path);
export const SessionLink = ({id}) => h('a.mono', {href: href('sessions', {id})}, id);

/** Rows are [name, value]. Rows that are false are left out. */
export const Facts = ({rows}) => h('dl.facts', rows.filter(Boolean).map(([name, value]) => h('div', h('dt', name), h('dd', value))));

/** Rows are [name, value, scope]. The scope says whose figure it is. */
export const Figures = ({rows}) => h('dl.figures', rows.map(([name, value, scope]) =>
    h('div', h('dt', name), h('dd', value), scope && h('dd.scope.muted', scope))));

/** A bar for a share from 0 to 1. The number must also appear as text. */
export const Bar = ({share, level, marks = []}) => h('span.bar', {class: level, 'aria-hidden': 'true'},
    h('span.fill', {style: {width: `${Math.min(100, share * 100)}%`}}),
    marks.map(mark => h('span.mark', {style: {left: `${Math.min(100, mark * 100)}%`}})));

/** Columns are [title, cell(row), class]. In a narrow place, each row becomes a card. */
export function Table({columns, rows, empty, keyOf = (row, i) => i}) {
    const shown = columns.filter(Boolean);
    return rows.length === 0 ? h(Empty, empty) : h('div.table', h('table',
        h('thead', h('tr', shown.map(([title, , kind]) => h('th', {scope: 'col', class: kind}, title)))),
        h('tbody', rows.map((row, i) => h('tr', {key: keyOf(row, i)},
            shown.map(([title, cell, kind]) => h('td', {class: kind, 'data-label': title}, h('div', cell(row)))))))));
}

/** A row of buttons of which one is chosen. Options are [value, text]. */
export const Choice = ({label, options, value, onChange}) => h('div.choice', {role: 'group', 'aria-label': label},
    options.map(([each, text]) => h('button', {type: 'button', 'aria-pressed': each === value, onClick: () => onChange(each)}, text)));

export function Field({label, hint, onChange, tag = 'input', ...rest}) {
    const id = useId();
    return h('div.field',
        h('label', {for: id}, label),
        h(tag, {
            id,
            autocomplete: 'off',
            autocapitalize: 'off',
            spellcheck: false,
            'aria-describedby': hint && `${id}-hint`,
            onInput: event => onChange(event.target.value),
            ...rest,
        }),
        hasUnseen(rest.value ?? '') && rest.type !== 'password' && h('small.mono', 'With its invisible characters: ', rest.value),
        hint && h('small', {id: `${id}-hint`}, hint));
}

export const Check = ({label, checked, onChange}) =>
    h('label.check', h('input', {type: 'checkbox', checked, onChange: event => onChange(event.target.checked)}), label);

/** A text field that reports its value when the typing pauses. */
export function Filter({label, value = '', onChange}) {
    const [text, setText] = useState(value);
    useEffect(() => setText(value), [value]);
    useEffect(() => {
        const timer = text !== value && setTimeout(() => onChange(text), 250);
        return () => clearTimeout(timer);
    }, [text]);
    return h('input.filter', {
        type: 'search', 'aria-label': label, placeholder: label, spellcheck: false, value: text, onInput: event => setText(event.target.value),
    });
}

/** Offers data as a file. It always has a binary type, so the browser never displays it. */
export function download(name, parts) {
    const url = URL.createObjectURL(new Blob(parts, {type: 'application/octet-stream'}));
    Object.assign(document.createElement('a'), {href: url, download: name}).click();
    setTimeout(() => URL.revokeObjectURL(url), 60_000);
}
