// The sessions of the clients, and what all servers know about a session.
import {h, useState} from '../core/view.js';
import {count, millis, NONE, plural, sentence} from '../core/format.js';
import {live} from '../core/live.js';
import {useAnswer} from '../core/requests.js';
import {useRole} from '../core/roles.js';
import {adjust, href} from '../core/route.js';
import {getConnected, getEnded, getSession} from '../core/session-story.js';
import {Badge, Card, Choice, Empty, Filter, Loaded, PathLink, Reload, SessionLink, Table, Time} from '../ui/parts.js';
import {placeOf, useScope} from '../ui/scope.js';
import {EndSessionDialog} from './client-actions.js';

const EVERY_MILLIS = 10_000;
const PAGE_ROWS = 50;

/** A client sends a ping after a third of its timeout. */
const isLate = session => session.silentMillis > session.timeoutMillis * 2 / 3;

const CONNECTED = [
    ['Session', session => h(SessionLink, session), 'main'],
    ['Client', session => h('span.mono', `${session.address}:${session.port}`)],
    ['Identity', session => session.identity ?? NONE],
    ['Connected', session => h(Time, {at: session.connectedMillis})],
    ['Idle for', session => isLate(session) ? h(Badge, {level: 'warning'}, millis(session.silentMillis)) : millis(session.silentMillis), 'number'],
    ['Timeout', session => millis(session.timeoutMillis), 'number'],
    ['Ephemerals', session => count(session.ephemerals), 'number'],
    ['Watches', session => count(session.watches), 'number'],
];

const END = [
    ['Ended', session => h(Time, {at: session.timeMillis})],
    ['Client', session => h('span.mono', session.address ?? NONE)],
    ['End', session => session.expired ? h(Badge, {level: 'warning'}, 'expired') : h(Badge, 'closed')],
    ['Reason', session => sentence(session.reason), 'wide'],
];

const ENDED = [['Session', session => h('span', {style: {whiteSpace: 'nowrap'}}, h(SessionLink, session)), 'main'], ...END];

const LOCK_SESSION = ['Session', ({id, label}) => [h('b.mono', id), ' ', label], 'main'];

const OPEN_LOCK_SESSIONS = [
    LOCK_SESSION,
    ['Client', session => h('span.mono', session.address ?? NONE)],
    ['Identity', session => session.identity ?? NONE],
    ['State', ({state}) => h(Badge, {level: state === 'open' ? 'ok' : 'warning'}, state)],
    ['Lease', session => millis(session.timeoutMillis), 'number'],
    ['Locks held or wanted', session => count(session.locks), 'number'],
];

const endButton = (id, onEnd) => h('button.small', {onClick: () => onEnd(id)}, 'End session');

/** Other servers may have the lock port, and the sessions may all have ended. */
function LockSessions({query, onEnd}) {
    const {ended = '', match, locksAfter: after} = query;
    const {isAdmin} = useRole();
    const isUsed = live.use(({now}) => Boolean(now?.server.hasLocks || now?.server.lockSessions));
    const answer = useAnswer('api/v1/lock-sessions', {ended, match, after, limit: PAGE_ROWS}, EVERY_MILLIS);
    const total = answer.data?.total;
    const title = `${ended ? 'Ended sessions' : total == null ? 'Sessions' : plural(total, 'session')} of the lock service`;
    const columns = ended ? [LOCK_SESSION, ...END]
        : [...OPEN_LOCK_SESSIONS, isAdmin && ['Actions', ({id, state}) => state === 'open' && endButton(id, onEnd)]];
    const page = (text, locksAfter) => h('a.button', {href: href('sessions', {...query, locksAfter})}, text);
    return (isUsed || answer.data?.sessions.length > 0) && h(Card, {title, tools: h(Reload, {answer})}, h(Loaded, {answer}, ({sessions, next}) => [
        h(Table, {columns, rows: sessions, empty: 'No matching sessions.'}),
        (after || next) && h('div.tools', after && page('First page', null), next && page('Next page', next)),
    ]));
}

function SessionList({query, onEnd}) {
    const {member, ended = '', match, after} = query;
    const scope = useScope(query);
    const {isAdmin} = useRole();
    const answer = useAnswer('api/v1/sessions', {member, ended, match, after, limit: PAGE_ROWS}, EVERY_MILLIS,
        ended ? getEnded : scope.isWhole ? getConnected : undefined);
    const here = placeOf(scope, answer);
    const total = answer.data?.total;
    const title = ended ? 'Ended ZooKeeper sessions of all servers' : `${total == null ? 'Sessions' : plural(total, 'connected ZooKeeper session')} ${here}`;
    return h(Card, {title, tools: h(Reload, {answer})},
        h('div.tools',
            h(Choice, {label: 'State', options: [['', 'Connected'], ['true', 'Ended']], value: ended, onChange: value => adjust({ended: value, after: null, locksAfter: null})}),
            !ended && scope.choice,
            h(Filter, {label: 'Address or session', value: match, onChange: text => adjust({match: text, after: null, locksAfter: null})})),
        h(Loaded, {answer}, ({sessions, next, missing = []}) => [
            missing.map(text => h('p.muted', text)),
            h(Table, {
                columns: ended ? ENDED : [
                    ...CONNECTED,
                    scope.isWhole && ['Server', session => session.server, 'number'],
                    isAdmin && ['Actions', session => endButton(session.id, onEnd)],
                ],
                rows: sessions,
                empty: ended ? 'No matching ended sessions.' : `No matching sessions ${here}.`,
            }),
            (after || next) && h('div.tools',
                after && h('a.button', {href: href('sessions', {ended, match, scope: query.scope})}, 'First page'),
                next && h('a.button', {href: href('sessions', {ended, match, scope: query.scope, after: next})}, 'Next page')),
        ]));
}

const Paths = ({title, paths}) => h(Card, {title},
    paths.length ? h('ul.paths', paths.map(path => h('li', h(PathLink, {path})))) : h(Empty, 'None that you may read.'));

function Session({query: {id}, onEnd}) {
    const {isAdmin} = useRole();
    const answer = useAnswer(`api/v1/sessions/${encodeURIComponent(id)}`, {}, 0, getSession);
    const isOpen = answer.data?.lines[0]?.includes(': open, with');
    return [
        h(Card, {title: `Session ${id}`, tools: [h(Reload, {answer}), isAdmin && isOpen && endButton(id, onEnd), h('a.button', {href: href('sessions')}, 'All sessions')]},
            h(Loaded, {answer}, ({lines, connection}) => [
                h('pre.command.report', lines.join('\n')),
                connection && h(Table, {columns: CONNECTED.slice(1), rows: [connection]}),
            ])),
        answer.data && h('div.columns',
            h(Paths, {title: 'Ephemeral znodes', paths: answer.data.ephemerals}),
            h(Paths, {title: 'Watches', paths: answer.data.watches})),
    ];
}

export function SessionsPage({query}) {
    const [ending, setEnding] = useState(null);
    return [
        h(query.id ? Session : SessionList, {key: query.scope, query, onEnd: setEnding}),
        !query.id && h(LockSessions, {query, onEnd: setEnding}),
        ending != null && h(EndSessionDialog, {id: ending, onClose: () => setEnding(null)}),
    ];
}
