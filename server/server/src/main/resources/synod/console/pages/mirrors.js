// This ensemble as a mirror of others, and as their source.
import {h} from '../core/view.js';
import {commandPath} from '../core/api.js';
import {bytes, count, millis, NONE, plural, rate, sentence} from '../core/format.js';
import {useAnswer} from '../core/requests.js';
import {Chart} from '../ui/chart.js';
import {Icon} from '../ui/icons.js';
import {Badge, Card, Empty, Facts, Loaded, Notice, Reload, Table, Time} from '../ui/parts.js';

const EVERY_MILLIS = 3_000;
const GOOD = ['streaming', 'applying', 'caught-up', 'caught_up', 'delayed', 'copying'];

const entries = number => plural(number, 'entry', 'entries');
const Station = ({title, position, note}) => h('li.station', h('b', title), h('span.mono', position ?? NONE), h('span.muted', note));

const Task = ({name, state, waiting}) => h('li.task',
    h(Badge, {level: GOOD.includes(state) ? 'ok' : state === 'failed' || state === 'refused' ? 'critical' : 'warning'}, `${name}: ${state}`),
    h(Icon, {name: 'arrow'}),
    h('span.muted', `${entries(waiting)} to go`));

const Path = ({mirror}) => h('ol.flow',
    h(Station, {title: mirror.zookeeper ? 'Apache ZooKeeper' : 'Source', position: mirror.sourcePosition, note: mirror.source.join(', ')}),
    h(Task, {name: 'I/O', state: mirror.io, waiting: mirror.entriesToReceive}),
    h(Station, {title: 'Relay log', position: mirror.received, note: bytes(mirror.relayBytes)}),
    h(Task, {name: 'Apply', state: mirror.apply, waiting: mirror.entriesToApply}),
    h(Station, {title: 'This ensemble', position: mirror.applied, note: `${rate(mirror.ratePerSecond)} applied`}));

function Mirror({mirror}) {
    const isPromoted = mirror.phase === 'promoted' || mirror.phase === 'finished';
    const without = mirror.exclude.length ? ` without ${mirror.exclude.join(' ')}` : '';
    // The option --serve ends with the promotion.
    const everything = isPromoted ? 'Everything' : `Everything; serves ${mirror.serve}`;
    const rows = [
        ['Content', mirror.whole ? everything : `${mirror.include.join(' ')}${without}, under ${mirror.under}`],
        !isPromoted && ['Lag', [mirror.atLeast && 'At least ', millis(mirror.lagMillis),
            mirror.caughtUpInSeconds > 0 && `, caught up in ${mirror.caughtUpInSeconds} s`]],
        mirror.apply === 'copying' && ['Copied', `${count(mirror.copiedZnodes)} of ${plural(mirror.sourceZnodes, 'znode')}`],
        mirror.delayMillis > 0 && ['Configured delay', millis(mirror.delayMillis)],
        mirror.stopsBeforeZxid && ['Stops before', mirror.stopsBeforeZxid],
        mirror.stopsBeforeMillis && ['Stops before', h(Time, {at: mirror.stopsBeforeMillis})],
        !isPromoted && ['Last heartbeat', mirror.lastHeartbeatMillis == null ? 'None' : `${millis(mirror.lastHeartbeatMillis)} ago`],
        ['Comparison', mirror.equalAt ? `Equal at ${mirror.equalAt}` : 'None is complete'],
        mirror.lastIoError && ['Last I/O error', [h(Time, {at: mirror.lastIoErrorMillis}), ' ', sentence(mirror.lastIoError)]],
    ];
    return h(Card, {title: `Mirror ${mirror.name}`, tools: h(Badge, mirror.zookeeper && ['pausing', 'fencing'].includes(mirror.phase) ? 'switching' : mirror.phase)},
        mirror.zookeeper && mirror.phase !== 'following' && h(Notice, {level: 'warning'},
            'ZooKeeper is not fenced. To avoid split brain, block the client ports of all its servers, or stop them.'),
        !mirror.zookeeper && mirror.phase === 'promoted' && h(Notice, {level: 'critical'}, 'This ensemble accepts writes, and the old source is not fenced. Stop it, or run synod mirror fence there.'),
        mirror.lastApplyError && h(Notice, {level: 'critical'}, sentence(mirror.lastApplyError), ' Run synod mirror diff, then synod mirror repair.'),
        mirror.branchedAt && h(Notice, {level: 'critical'}, `The source has branched after ${mirror.branchedAt}. synod mirror log lists the branch.`),
        !isPromoted && h(Path, {mirror}),
        h(Facts, {rows}));
}

const Source = ({status}) => h(Card, {title: 'This ensemble as a source'},
    status.fences.map(fence => h(Notice, {level: 'warning'},
        `Fence (${fence.state}): no writes to ${fence.paths.join(' ')} after ${fence.lastZxid}, by ${fence.successor}.`)),
    status.acknowledgement === 'degraded' && h(Notice, {level: 'warning'}, 'The semi-synchronous mirror is lagging, so writes do not wait for it.'),
    h(Facts, {
        rows: [
            ['Position', h('span.mono', status.position ?? NONE)],
            ['Change log', status.oldest ? `${bytes(status.changeLogBytes)} after ${status.oldest}` : 'None'],
            ['Links to this server', count(status.links)],
        ],
    }),
    h(Table, {
        rows: status.subscribers,
        empty: 'No mirror follows this ensemble.',
        columns: [
            ['Mirror', subscriber => h('b', subscriber.id), 'main'],
            ['Needs the changes after', subscriber => h('span.mono', subscriber.needsAfter ?? NONE)],
            ['Writes wait for it', subscriber => subscriber.semiSync ? 'Yes' : 'No'],
        ],
    }));

export function MirrorsPage() {
    const answer = useAnswer(commandPath('mirrors'), {}, EVERY_MILLIS);
    return h(Loaded, {answer}, status => [
        status.mirrors.map(mirror => h(Mirror, {key: mirror.name, mirror})),
        status.mirrors.length > 0
            ? h(Chart, {title: 'Lag', format: millis, lines: [['Slowest mirror', 'mirrorLagMillis']]})
            : h(Card, {title: 'This ensemble as a mirror'}, h(Empty, 'It follows no source. synod mirror add starts a copy of another ensemble.')),
        h(Source, {status}),
        h('div.tools', h(Reload, {answer})),
    ]);
}
