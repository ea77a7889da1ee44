// Charts of the last 15 minutes, drawn by uPlot.
import uPlot from '../lib/uPlot.esm.js';
import {h, useEffect, useLayoutEffect, useRef, useState} from '../core/view.js';
import {clock} from '../core/format.js';
import {live, WINDOW_MILLIS} from '../core/live.js';
import {theme} from './theme-switch.js';
import {Card} from './parts.js';

const HEIGHT = 170;
const GAP_MILLIS = 15_000;
const MIN_WINDOW_MILLIS = 60_000;

/** Lines also differ in their dashes, for people who do not see the colours. */
const DASHES = [[], [6, 4], [2, 3]];

const colour = name => getComputedStyle(document.documentElement).getPropertyValue(`--${name}`).trim();

/** Returns the columns for uPlot. A null value interrupts a line where the server was away. */
function columns(points, lines) {
    const rows = points.flatMap((point, i) =>
        i > 0 && point.timeMillis - points[i - 1].timeMillis > GAP_MILLIS ? [{timeMillis: point.timeMillis - 1}, point] : [point]);
    return [rows.map(row => row.timeMillis), ...lines.map(([, field]) => rows.map(row => row[field] ?? null))];
}

/** Returns the places of the values without a neighbour, such as the latency of a single request. No line reaches them. */
function isolated(plot, series) {
    const values = plot.data[series];
    return values.flatMap((value, i) => value != null && values[i - 1] == null && values[i + 1] == null ? [i] : []);
}

function drawEvents(plot) {
    const {ctx, bbox} = plot;
    ctx.save();
    ctx.setLineDash([3, 3]);
    ctx.lineWidth = devicePixelRatio;
    for (const event of live.value.events.filter(each => each.level !== 'info' || each.kind === 'leader')) {
        const x = Math.round(plot.valToPos(event.timeMillis, 'x', true)) + 0.5;
        if (x >= bbox.left && x <= bbox.left + bbox.width) {
            ctx.strokeStyle = colour(event.level === 'info' ? 'muted' : event.level);
            ctx.beginPath();
            ctx.moveTo(x, bbox.top);
            ctx.lineTo(x, bbox.top + bbox.height);
            ctx.stroke();
        }
    }
    ctx.restore();
}

function timeRange(plot, first, last) {
    const end = last ?? Date.now();
    return [Math.max(end - WINDOW_MILLIS, Math.min(first ?? end, end - MIN_WINDOW_MILLIS)), end];
}

function options({lines, format, withEvents}, onCursor) {
    const axis = {stroke: colour('muted'), font: `11px ${colour('sans')}`, ticks: {show: false}, grid: {stroke: colour('line'), width: 1}};
    const times = (plot, ticks, index, space, step) => ticks.map(tick => clock(tick).slice(0, step < 60_000 ? 8 : 5));
    return {
        width: 0,
        height: HEIGHT,
        ms: 1,
        padding: [8, 24, 0, 0],
        legend: {show: false},
        cursor: {y: false, drag: {x: false}, sync: {key: 'time'}},
        scales: {x: {range: timeRange}, y: {range: (plot, min, max) => [0, max > 0 ? max * 1.1 : 1]}},
        axes: [
            {...axis, size: 26, space: 80, grid: {show: false}, values: times},
            {...axis, size: 56, space: 32, values: (plot, ticks) => ticks.map(format)},
        ],
        series: [{}, ...lines.map((line, i) => ({
            stroke: colour(`series-${i}`), fill: i === 0 ? `${colour('series-0')}1a` : undefined, width: 1.75, dash: DASHES[i],
            points: {show: false, filter: isolated, size: 6, fill: colour(`series-${i}`)},
        }))],
        hooks: {setCursor: [plot => onCursor(plot.cursor.idx)], draw: withEvents ? [drawEvents] : []},
    };
}

/** Lines are [name, field of a point]. The legend shows the latest values, or those below the pointer. */
export function Chart(settings) {
    const {title, lines, format} = settings;
    const points = live.use(state => state.points);
    const server = live.use(state => state.now?.server.id);
    const shade = theme.use(state => state.name);
    const box = useRef();
    const plot = useRef();
    const [cursor, setCursor] = useState(null);
    const data = columns(points, lines);
    useLayoutEffect(() => {
        const created = plot.current = new uPlot(options(settings, setCursor), data, box.current);
        const sizes = new ResizeObserver(([entry]) => created.setSize({width: entry.contentRect.width, height: HEIGHT}));
        sizes.observe(box.current);
        return () => {
            sizes.disconnect();
            created.destroy();
        };
    }, [shade]);
    useEffect(() => {
        plot.current.setData(data);
    }, [points]);
    const index = cursor ?? data[0].length - 1;
    const highest = lines.map(([name], i) => `${name} ${format(Math.max(0, ...data[i + 1]))}`).join(', ');
    const legend = h('ul.legend',
        cursor != null && h('li.muted', clock(data[0][index])),
        lines.map(([name], i) => h('li', h('span.swatch', {class: `series-${i}`}), `${name} `, h('b', format(data[i + 1][index])))));
    return h(Card, {title: [title, ' ', h('small.muted', `on server ${server}`)], tools: legend},
        h('div.chart', {ref: box, role: 'img', 'aria-label': `${title} on server ${server} in the last 15 minutes. Highest values: ${highest}`}));
}
