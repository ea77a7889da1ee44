// The tree of znodes. Only the rows on the screen are elements, so 100,000 children are no problem.
import {h, useEffect, useLayoutEffect, useMemo, useRef, useState} from '../core/view.js';
import {count, decodedName, nameOf, parentOf} from '../core/format.js';
import {useKeys} from '../core/keys.js';
import {useRepeats} from '../core/route.js';
import {Icon} from '../ui/icons.js';
import {Filter} from '../ui/parts.js';
import {branches, close, loadMore, open, refresh, reveal, rowsOf} from './branches.js';

const ROWS_ON_SCREEN = 60;
const ROWS_ABOVE = 10;
const PAGE_ROWS = 15;

/** Rows are as high as buttons, which grow on a phone. */
function rowPixels() {
    const style = getComputedStyle(document.documentElement);
    return parseFloat(style.fontSize) * parseFloat(style.getPropertyValue('--target'));
}

function Row({row, top, height, isCursor, isSelected, onSelect}) {
    const style = {top: `${top}px`, height: `${height}px`, paddingLeft: `${Math.min(row.level - 1, 10) * 0.875}rem`};
    const common = {role: 'treeitem', 'aria-level': row.level, style};
    if (row.note) {
        return h('div.row.muted', {...common, 'aria-disabled': true, title: row.note}, h('span.twist'), h('span.name', row.note));
    }
    const hasChildren = row.total > 0;
    const decoded = decodedName(nameOf(row.path));
    const toggle = event => {
        event.stopPropagation();
        return row.isOpen ? close(row.path) : open(row.path);
    };
    return h('div.row', {
        ...common, id: isCursor ? 'tree-cursor' : undefined, 'data-path': row.path, 'aria-selected': isSelected,
        'aria-expanded': hasChildren ? row.isOpen : undefined, 'aria-posinset': row.place, 'aria-setsize': row.siblings,
        onClick: () => onSelect(row),
    },
    h('span.twist', {onClick: hasChildren ? toggle : undefined}, hasChildren && h(Icon, {name: 'chevron'})),
    h('span.name.mono', {title: decoded ?? undefined}, decoded ?? nameOf(row.path)),
    decoded != null && h('span.tag', 'decoded'),
    row.kind && row.kind !== 'persistent' && h('span.tag', row.kind),
    row.match && h('span.tag', 'filtered'),
    row.order === 'storage' && h('span.tag', 'unsorted'),
    hasChildren && h('span.total', count(row.total)));
}

function useTreeKeys(rows, at, moveTo, select) {
    const row = rows[at];
    const step = (from, direction) => {
        const index = Math.min(rows.length - 1, Math.max(0, from));
        const found = direction > 0 ? rows.find((each, i) => i >= index && each.path) : null;
        moveTo((found ?? rows.findLast((each, i) => i <= index && each.path)).path);
    };
    useKeys([
        ['ArrowDown', 'Next znode', () => step(at + 1, 1)],
        ['ArrowUp', 'Previous znode', () => step(at - 1, -1)],
        ['PageDown', 'Page down', () => step(at + PAGE_ROWS, 1)],
        ['PageUp', 'Page up', () => step(at - PAGE_ROWS, -1)],
        ['Home', 'First znode', () => step(0, 1)],
        ['End', 'Last loaded znode', () => step(rows.length - 1, -1)],
        ['ArrowRight', 'Show the children', () => row.total > 0 && (row.isOpen ? step(at + 1, 1) : open(row.path))],
        ['ArrowLeft', 'Hide the children, or go to the parent', () => row.isOpen && row.total > 0 ? close(row.path) : moveTo(parentOf(row.path))],
        ['Enter', 'Open the znode', () => select(row)],
    ].map(([keys, text, run]) => ({keys, text: `Tree: ${text.toLowerCase()}`, run, within: '[role=tree]'})));
}

export function Tree({selected, onSelect}) {
    const opened = branches.use(state => state.open);
    const rows = useMemo(() => rowsOf(opened), [opened]);
    const [cursor, setCursor] = useState(selected);
    const [scrolled, setScrolled] = useState(0);
    const box = useRef();
    const [height, setHeight] = useState(rowPixels);
    useEffect(() => {
        const sizes = new ResizeObserver(() => setHeight(rowPixels()));
        sizes.observe(box.current);
        return () => sizes.disconnect();
    }, []);
    const found = useMemo(() => rows.findIndex(row => row.path === cursor), [rows, cursor]);
    const at = Math.max(0, found);
    const select = row => {
        setCursor(row.path);
        onSelect(row.path);
        return row.total > 0 && !row.isOpen && open(row.path);
    };
    useTreeKeys(rows, at, setCursor, select);
    useEffect(() => refresh('/'), [useRepeats()]);
    useEffect(() => {
        reveal(selected);
        setCursor(selected);
    }, [selected]);
    useLayoutEffect(() => {
        const {scrollTop, clientHeight} = box.current;
        box.current.scrollTop = found < 0 ? scrollTop : Math.min(at * height, Math.max(scrollTop, (at + 2) * height - clientHeight));
    }, [cursor, found < 0, height]);
    const first = Math.max(0, Math.min(Math.floor(scrolled / height), rows.length - 1) - ROWS_ABOVE);
    const visible = rows.slice(first, first + ROWS_ON_SCREEN).map((_, i) => first + i);
    useEffect(() => visible.forEach(i => rows[i].moreOf && loadMore(rows[i].moreOf)));
    const folder = rows[at].total > 0 && found >= 0 ? cursor : parentOf(cursor);
    return h('section.card.tree', {'aria-label': 'Tree'},
        h(Filter, {key: folder, label: `Filter the children of ${nameOf(folder)}`, value: opened.get(folder)?.match, onChange: text => open(folder, text)}),
        h('div.rows', {
            ref: box, role: 'tree', tabIndex: 0, 'aria-label': 'Znodes', 'aria-activedescendant': 'tree-cursor',
            onScroll: event => setScrolled(event.target.scrollTop),
        }, h('div', {role: 'none', style: {height: `${rows.length * height}px`}}, [...new Set([...visible, at])].map(i => h(Row, {
            key: rows[i].path ?? i, row: rows[i], top: i * height, height, isCursor: i === at, isSelected: rows[i].path === selected, onSelect: select,
        })))));
}
