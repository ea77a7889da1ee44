// The load of the servers, and the clients and paths that cause it.
import {h} from '../core/view.js';
import {commandPath} from '../core/api.js';
import {getTop} from '../core/ensemble-top.js';
import {amount, bytes, count, millis, NONE, percent, rate} from '../core/format.js';
import {live} from '../core/live.js';
import {loadsOf, others} from '../core/others.js';
import {useAnswer} from '../core/requests.js';
import {adjust, href} from '../core/route.js';
import {Chart} from '../ui/chart.js';
import {Bar, Card, Choice, Facts, Filter, Loaded, PathLink, SessionLink, Table} from '../ui/parts.js';
import {placeOf, useScope} from '../ui/scope.js';

const EVERY_MILLIS = 5_000;
const LIMITS_MILLIS = 15_000;
const OPERATIONS = [['Read', 'read'], ['Write', 'write'], ['Multi', 'multi'], ['Sync', 'sync'], ['Session', 'session'], ['Watch', 'watch']];
const STEPS = ['normal', 'sessions get more time', 'bulk reads are limited', 'bulk reads wait', 'new sessions wait', 'writes wait'];

const SUBJECTS = {
    clients: ['Client', row => h('a.mono', {href: href('sessions', {match: row.name})}, row.name)],
    identities: ['Identity', row => h('span.mono', row.name)],
    paths: ['Path', row => h(PathLink, {path: row.name})],
    watches: ['Path', row => h(PathLink, {path: row.name})],
    sessions: ['Session', row => [h(SessionLink, {id: row.name}), ' ', h('span.muted', row.address)]],
};

const Share = ({share, shareError}) =>
    h('span.share', h(Bar, {share}), h('span', percent(share), shareError >= 0.02 && h('span.muted', ` ± ${percent(shareError)}`)));

function Top({query}) {
    const {member, window = '10', depth = '2', order = 'ops', match} = query;
    const by = query.by in SUBJECTS ? query.by : 'clients';
    const scope = useScope(query);
    const answer = useAnswer('api/v1/top', {by, window, depth, order, match, member}, EVERY_MILLIS, scope.isWhole ? getTop : undefined);
    const choice = (label, name, value, options) => h(Choice, {label, value, options, onChange: next => adjust({[name]: next})});
    const isWatches = by === 'watches';
    const columns = [
        [...SUBJECTS[by], 'main'],
        ['Share', row => h(Share, row), 'wide'],
        [isWatches ? 'Watches set' : 'Requests', row => rate(row.ops), 'number'],
        isWatches ? ['Events', row => rate(row.events), 'number'] : ['Writes', row => rate(row.writes), 'number'],
        ['Bytes', row => `${bytes(row.bytes)}/s`, 'number'],
    ];
    return h(Card, {title: `Top ${placeOf(scope, answer)}`, tools: h(Filter, {label: 'Filter the list', value: match, onChange: text => adjust({match: text})})},
        h('div.tools',
            scope.choice,
            choice('List', 'by', by, [['clients', 'Clients'], ['identities', 'Identities'], ['paths', 'Paths'], ['watches', 'Watches'], ['sessions', 'Sessions']]),
            choice('Time', 'window', window, [['10', '10 s'], ['60', '1 min'], ['600', '10 min']]),
            choice('Order', 'order', order, [['ops', 'By requests'], ['writes', 'By writes'], ['bytes', 'By bytes']]),
            (by === 'paths' || isWatches) && choice('Path depth', 'depth', depth, [['1', 'Depth 1'], ['2', '2'], ['3', '3'], ['4', '4']])),
        h(Loaded, {answer}, top => [
            top.missing?.map(text => h('p.muted', text)),
            h(Table, {columns, rows: top.rows, keyOf: row => row.name, empty: 'No matching requests in this period.'}),
            (!top.exact || top.hiddenShare > 0) && h('p.muted',
                !top.exact && `Estimated from ${count(top.samples)} samples. `,
                top.hiddenShare > 0 && `${percent(top.hiddenShare)} of the load concerns paths that you may not read.`),
        ]));
}

function Servers() {
    const loads = loadsOf(live.use().now, others.use());
    const of = format => load => load.server ? format(load) : NONE;
    const columns = [
        ['Server', ({id, server}) => [`Server ${id} `, h('span.muted', server?.role ?? 'no answer')], 'main'],
        ['Requests', of(({current}) => rate(current?.ops)), 'number'],
        ['Writes', of(({current}) => rate(current?.writeOps)), 'number'],
        ['Refused', of(({current}) => rate(current?.refused)), 'number'],
        ['Latency, p99', of(({current}) => millis(current?.p99Millis)), 'number'],
        ['Connections', of(({server}) => count(server.connections)), 'number'],
        ['Watches', of(({server}) => count(server.watches)), 'number'],
    ];
    return loads.length > 1 && h(Card, {title: 'Load of each server'}, h(Table, {columns, rows: loads, keyOf: load => load.id}));
}

function Operations() {
    const {current = {}, server} = live.use().now;
    const of = (format, field) => ([, name]) => format(current?.[name + field]);
    const columns = [
        ['Operation', ([title]) => title, 'main'],
        ['Rate', of(rate, 'Ops'), 'number'],
        ['Median', of(millis, 'P50Millis'), 'number'],
        ['p99', of(millis, 'P99Millis'), 'number'],
    ];
    return h('div.columns',
        h(Card, {title: `Operations on server ${server.id}, last 5 s`, class: 'compact'}, h(Table, {columns, rows: OPERATIONS})),
        h(Card, {title: `Queues and refusals on server ${server.id}`}, h(Facts, {
            rows: [
                ['Overload step', `${server.overloadStep}: ${STEPS[server.overloadStep] ?? 'see synod overload'}`],
                ['In progress', count(server.outstanding)],
                ['Waiting', count(current?.waiting)],
                ['Refused', rate(current?.refused)],
                ['Error replies', rate(current?.errors)],
                ['Connections', count(server.connections)],
                ['Heap', `${bytes(server.heapBytes)} of ${bytes(server.maxHeapBytes)}`],
            ],
        })));
}

function Limits() {
    const limits = useAnswer(commandPath('flow'), {}, LIMITS_MILLIS).data?.limits ?? [];
    const columns = [
        ['Limit', limit => h('span.mono', limit.limit), 'main'],
        ['Share of this server', limit => percent(limit.share), 'number'],
        ['Allowed', limit => ({rate, bytes: value => `${bytes(value)}/s`}[limit.field] ?? count)(limit.maximum), 'number'],
        ['Requests', limit => count(limit.requests), 'number'],
        ['Above the limit', limit => count(limit.exceeded), 'number'],
        ['Waiting clients', limit => count(limit.waiting_clients), 'number'],
    ];
    return limits.length > 0 && h(Card, {title: 'Client rate limits on this server'}, h(Table, {columns, rows: limits}));
}

const LockServiceNote = () => live.use(state => state.now?.server.lockSessions > 0)
    && h('p.muted', 'This page leaves out the clients of the lock service. Sessions lists them.');

export const TrafficPage = ({query}) => [
    h(Servers),
    h('div.columns',
        h(Chart, {title: 'Requests per second', format: amount, lines: [['Reads', 'readOps'], ['Writes', 'writeOps'], ['Refused', 'refused']]}),
        h(Chart, {title: 'Latency, p99', format: millis, lines: [['Reads', 'readP99Millis'], ['Writes', 'writeP99Millis']]})),
    // The key makes the list load again, because both scopes have the same arguments.
    h(Top, {key: query.scope, query}),
    h(LockServiceNote),
    h(Operations),
    !query.member && h(Limits),
];
