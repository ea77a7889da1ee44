// The first page: is the ensemble well, and what is the next step?
import {h} from '../core/view.js';
import {amount, bytes, count, millis, rate, span} from '../core/format.js';
import {live} from '../core/live.js';
import {href} from '../core/route.js';
import {Chart} from '../ui/chart.js';
import {Card, Figures, Notice} from '../ui/parts.js';
import {EventList} from './events.js';
import {MemberState, serversOf} from './members.js';

/** Servers report their progress about once a second, so each seems a little behind under load. */
const NOTABLE_ENTRIES = 1_000;

function MemberCard({server, now}) {
    const isShown = server.id === now.server.id;
    return h('li.card.member', {class: server.is_leader && 'leader'},
        h('div.card-head', h('h2', `Server ${server.id}`), h(MemberState, {server})),
        h('p.muted', [server.role, server.line?.replace(/:\d+:(participant|observer).*/, '')].filter(Boolean).join(' at ')),
        h('p.muted', isShown
            ? `Shown here. Up for ${span(now.timeMillis - now.server.startedMillis)}.`
            : !server.is_connected ? 'Check its process and its network.'
            : server.behind >= NOTABLE_ENTRIES ? `${count(server.behind)} entries behind.` : server.behind != null && 'Up to date.'));
}

export function NowPage() {
    const {now, events} = live.use();
    const {server, current} = now;
    return [
        now.attention?.length > 0 && h(Card, {title: 'Needs attention', class: 'fresh'},
            h('div.stack', now.attention.map(item => h(Notice, {level: item.level}, h('strong', item.text), ' ', item.advice)))),
        h('ul.members', serversOf(now).map(each => h(MemberCard, {key: each.id, server: each, now}))),
        h(Figures, {
            rows: [
                ['Requests', rate(current?.ops)],
                ['Latency, p99', millis(current?.p99Millis)],
                ['Sessions', count(server.sessions)],
                ['Watches', count(server.watches)],
                ['Znodes', count(server.znodes)],
                ['Data', bytes(server.dataBytes)],
            ],
        }),
        h('div.columns',
            h(Chart, {title: 'Requests per second', format: amount, lines: [['All', 'ops'], ['Writes', 'writeOps']], withEvents: true}),
            h(Chart, {title: 'Latency', format: millis, lines: [['p99', 'p99Millis'], ['Median', 'p50Millis']], withEvents: true})),
        h(Card, {title: 'Latest events', tools: h('a', {href: href('events')}, 'All events')}, h(EventList, {events: events.slice(-5)})),
    ];
}
