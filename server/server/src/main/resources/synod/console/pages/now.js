// The first page: is the ensemble well, and what is the next step?
import {h} from '../core/view.js';
import {amount, bytes, count, millis, percent, rate, serverList, span} from '../core/format.js';
import {live} from '../core/live.js';
import {attentionOf, loadsOf, others} from '../core/others.js';
import {href} from '../core/route.js';
import {Chart} from '../ui/chart.js';
import {Card, Figures, Notice, SiteLink} from '../ui/parts.js';
import {EventList} from './events.js';
import {stateOf} from './member-rules.js';
import {MemberState, serversOf} from './members.js';

/** Servers report their progress about once a second, so each seems a little behind under load. */
const NOTABLE_ENTRIES = 1_000;

function MemberCard({server, now, isKnown}) {
    const isShown = server.id === now.server.id;
    return h('li.card.member', {class: isKnown && server.is_leader && 'leader'},
        h('div.card-head', h('h2', `Server ${server.id}`), h(MemberState, {server})),
        h('p.muted', [server.role, server.line?.replace(/:\d+:(participant|observer).*/, '')].filter(Boolean).join(' at ')),
        isKnown && h('p.muted', isShown
            ? `Shown here. Up for ${span(now.timeMillis - now.server.startedMillis)}.`
            : !server.is_connected || stateOf(server) === 'unreachable' ? 'Check its process and its network.'
            : server.behind >= NOTABLE_ENTRIES ? `${count(server.behind)} entries behind.` : server.behind != null && 'Up to date.'));
}

/** The limit applies to the memory of the data, which is more than the length of the paths and values. */
const dataFigure = ({dataBytes, dataMemoryBytes, dataLimitBytes}) => dataLimitBytes > 0
    ? ['Data in memory', bytes(dataMemoryBytes), `${percent(dataMemoryBytes / dataLimitBytes)} of the limit, ${bytes(dataLimitBytes).replace(' ', '\u00a0')}`]
    : ['Data', bytes(dataBytes), 'ensemble-wide'];

const sessionsFigure = ({sessions, lockSessions}) => lockSessions > 0
    ? ['Sessions', count(sessions + lockSessions), `ensemble-wide, ${count(lockSessions)} of the lock service`]
    : ['Sessions', count(sessions), 'ensemble-wide'];

const runbook = alert => h(SiteLink, {page: `operate/alerts.html#${alert.toLowerCase()}`}, h('code', alert));

export function NowPage() {
    const {now, events, failure} = live.use();
    const {server, current} = now;
    const answers = others.use();
    const {items, unchecked} = attentionOf(now, answers);
    const failed = unchecked.filter(id => answers[id]?.error);
    const here = `on server ${server.id}`;
    const loads = loadsOf(now, answers);
    const known = loads.filter(load => load.server);
    const sum = valueOf => known.reduce((total, load) => total + (valueOf(load) ?? 0), 0);
    const summed = known.length === loads.length ? 'ensemble-wide' : `on ${serverList(known.map(load => load.id))}`;
    return [
        items.length > 0 && h(Card, {title: 'Needs attention', class: 'fresh'},
            h('div.stack', items.map(item => h(Notice, {level: item.level}, h('strong', item.text), ' ', item.advice,
                h('p', `Reported by ${serverList(item.servers)}.`, item.alert && [' Alert ', runbook(item.alert), '.']))))),
        failed.length > 0 && h('p.muted', `The alerts of ${serverList(failed)} are unknown. ${answers[failed[0]].error.message}`),
        h('ul.members', serversOf(now).map(each => h(MemberCard, {key: each.id, server: each, now, isKnown: !failure}))),
        h(Figures, {
            rows: [
                ['Requests', rate(sum(load => load.current?.ops)), summed],
                ['Latency, p99', millis(current?.p99Millis), here],
                sessionsFigure(server),
                ['Watches', count(sum(load => load.server.watches)), summed],
                ['Znodes', count(server.znodes), 'ensemble-wide'],
                dataFigure(server),
            ],
        }),
        h('div.columns',
            h(Chart, {title: 'Requests per second', format: amount, lines: [['All', 'ops'], ['Writes', 'writeOps']], withEvents: true}),
            h(Chart, {title: 'Latency', format: millis, lines: [['p99', 'p99Millis'], ['Median', 'p50Millis']], withEvents: true})),
        h(Card, {title: `Latest events ${here}`, tools: h('a', {href: href('events')}, 'All events')}, h(EventList, {events: events.slice(-5)})),
    ];
}
