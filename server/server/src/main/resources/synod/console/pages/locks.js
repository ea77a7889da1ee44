// The named locks, with their holders and queues, and the subtrees that they guard.
import {h, useState} from '../core/view.js';
import {count, plural, span} from '../core/format.js';
import {live} from '../core/live.js';
import {useAnswer} from '../core/requests.js';
import {useRole} from '../core/roles.js';
import {adjust, href} from '../core/route.js';
import {Badge, Card, Empty, Filter, Loaded, Notice, PathLink, Reload, Table, Time} from '../ui/parts.js';
import {EndSessionDialog} from './client-actions.js';
import {Recipes} from './recipes.js';

const EVERY_MILLIS = 5_000;

const nameOf = use => use.label || `session ${use.session}`;

/** Returns the sessions that wait for themselves, through the holders of the locks that they want. */
function deadlocked(locks) {
    const awaited = new Map();
    for (const lock of locks) {
        const holders = lock.holders.filter(use => !use.lockDelay).map(use => use.session);
        lock.queue.forEach(use => awaited.set(use.session, [...awaited.get(use.session) ?? [], ...holders.filter(id => id !== use.session)]));
    }
    return new Set([...awaited.keys()].filter(start => {
        const reached = new Set(awaited.get(start));
        reached.forEach(session => awaited.get(session)?.forEach(next => reached.add(next)));
        return reached.has(start);
    }));
}

function Lock({lock, stuck, onEnd}) {
    const {isAdmin} = useRole();
    const age = use => use.since > 0 && ` (${span(live.value.now.timeMillis - use.since)})`;
    const rows = [...lock.holders.map(use => ({use})), ...lock.queue.map((use, i) => ({use, place: i + 1}))];
    const state = ({use, place}) => place
        ? h(Badge, {level: stuck.has(use.session) ? 'critical' : 'info'}, stuck.has(use.session) ? 'deadlocked' : `waiting, position ${place}`)
        : h(Badge, {level: use.lockDelay ? 'warning' : 'ok'}, use.lockDelay ? 'lock-delay' : 'holder');
    const remark = ({use, place}) => place
        ? `Waits for ${[...lock.holders, ...lock.queue.slice(0, Math.min(2, place - 1))].map(nameOf).join(', ')}${place > 3 ? ' and others' : ''}`
        : use.lockDelay ? `Its session has expired. The lock is released in about ${span(use.since + use.lockDelayMillis - live.value.now.timeMillis)}.` : `Session ${use.session}`;
    const columns = [
        ['Client', ({use}) => [h('b', nameOf(use)), ' ', h('span.muted', use.principals.join(', '))], 'main'],
        ['State', state],
        ['Mode', ({use}) => use.mode],
        ['Since', ({use}) => [h(Time, {at: use.since}), age(use)]],
        ['Details', remark, 'wide'],
        isAdmin && ['Actions', ({use}) => !use.lockDelay && h('button.small', {onClick: () => onEnd(use.session)}, 'End session')],
    ];
    return h('div.lock',
        h('div.card-head', h('h3.mono', lock.path),
            h('span.muted', `Generation ${count(lock.generation)}`, lock.fence != null && `, fence ${count(lock.fence)}`)),
        h(Table, {columns, rows, empty: 'This lock is free.'}));
}

function Guards({match, after, isServiceUsed}) {
    const answer = useAnswer('api/v1/guards', {after}, EVERY_MILLIS);
    const columns = [
        ['Subtree', guard => h(PathLink, {path: guard.path}), 'main'],
        ['Only the holder of this lock may write', guard => h('a.mono', {href: href('locks', {match: guard.lock})}, guard.lock)],
    ];
    const empty = match ? 'No matching guards.' : 'No subtree is guarded. To add a guard, run synod guard add.';
    return (isServiceUsed || answer.data?.guards.length > 0) && h(Card, {title: 'Guards'}, h(Loaded, {answer}, ({guards, next}) => [
        h(Table, {columns, empty, rows: guards.filter(guard => guard.path.includes(match) || guard.lock.includes(match))}),
        next != null && h('div.tools', h('a.button', {href: href('locks', {match, guardsAfter: next})}, 'More guards')),
    ]));
}

export function LocksPage({query}) {
    const {match = '', after, guardsAfter} = query;
    const [ending, setEnding] = useState(null);
    const hasPort = live.use(state => state.now?.server.hasLocks);
    const answer = useAnswer('api/v1/locks', {after}, EVERY_MILLIS);
    const filter = h('div.tools', h(Filter, {label: 'Path or client', value: match, onChange: text => adjust({match: text})}));
    const hasLocks = Boolean(after) || answer.data?.locks.length > 0;
    // Other servers may have the port, and a failure may hide locks.
    const isServiceUsed = hasPort || hasLocks || Boolean(answer.error);
    const recipes = h(Recipes, {key: 'recipes', query, onEnd: setEnding});
    const title = answer.data ? `${plural(answer.data.locks.length, 'lock')} of the lock service` : 'Lock service';
    const service = isServiceUsed && h(Card, {key: 'service', title, tools: h(Reload, {answer})}, h(Loaded, {answer}, ({locks, next}) => {
        const stuck = deadlocked(locks);
        const shown = locks.filter(lock => [lock.path, ...[...lock.holders, ...lock.queue].map(nameOf)].some(text => text.includes(match)));
        return [
            stuck.size > 0 && h(Notice, {level: 'critical'}, `${stuck.size} sessions wait for each other. End one of these clients.`),
            shown.map(lock => h(Lock, {key: lock.path, lock, stuck, onEnd: setEnding})),
            shown.length === 0 && h(Empty, 'No matching locks.'),
            next != null && h('div.tools', h('a.button', {href: href('locks', {match, after: next})}, 'Next page')),
        ];
    }));
    return [
        filter,
        ...hasLocks ? [service, recipes] : [recipes, service],
        h(Guards, {match, after: guardsAfter, isServiceUsed}),
        !isServiceUsed && answer.data && h('p.muted', 'Named locks appear here too. To offer them at this server, set synod.locks.port.'),
        ending != null && h(EndSessionDialog, {id: ending, onClose: () => setEnding(null)}),
    ];
}
