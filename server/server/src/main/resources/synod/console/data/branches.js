// The part of the tree that the page has loaded. Children arrive in pieces, as the person scrolls.
import {store} from '../core/view.js';
import {get, treePath} from '../core/api.js';
import {childOf, lineage, nameOf, parentOf} from '../core/format.js';

const FIRST_PIECE = 200;
const LATER_PIECES = 5_000;

/** For each sorted piece, the server looks at all children. So a wider znode is listed in the order of its storage. */
const MAX_SORTED = 100_000;

/** Up to this width, a branch loads the children before the selected one. A wider one pins that child to its top. */
const MAX_REACHED = 20_000;

/**
 * The open znodes by path: {children, pinned, total, next, order, match, sent, isLoading, error}. sent is the filter that the server has
 * got.
 */
export const branches = store({open: new Map()});

/** The selected znode and its ancestors. */
let selection = [];

function put(path, branch) {
    const open = new Map(branches.value.open);
    if (branch) {
        open.set(path, branch);
    } else {
        open.delete(path);
    }
    branches.set({open});
}

async function orderOf(path) {
    const {numChildren} = await get(treePath(path), {op: 'children', order: 'storage', limit: 1});
    return numChildren > MAX_SORTED ? 'storage' : 'name';
}

/** Returns the branch with its next piece. */
async function extended(path, branch, limit = LATER_PIECES) {
    const {order, match, children} = branch;
    const read = (sent, after) => get(treePath(path), {op: 'children', order, after, match: sent, limit});
    let sent = branch.sent;
    let piece = await read(sent, branch.next);
    // The tree shows URL-encoded names as text, so a filter that finds nothing may be a part of such a text.
    if (sent && sent === match && children.length + piece.children.length === 0 && piece.next == null && encodeURIComponent(sent) !== sent) {
        sent = encodeURIComponent(sent);
        piece = await read(sent, null);
    }
    return {...branch, sent, children: children.concat(piece.children), total: piece.numChildren, next: piece.next};
}

/** Returns the name of the child that leads to the selected znode, if the branch lacks it. */
function lackedName(path, {children, pinned, match}) {
    const child = selection.find(each => each !== '/' && parentOf(each) === path);
    const name = child && nameOf(child);
    return match || [...children, pinned].some(each => each?.name === name) ? undefined : name;
}

/** Returns a child as a piece lists it; null if it does not exist, or the person may not see it. */
const childNamed = (path, name) => get(treePath(childOf(path, name))).then(
    ({kind, stat}) => ({name, kind, numChildren: stat.numChildren}),
    error => error.status >= 400 && error.status < 500 ? null : Promise.reject(error));

/** Reads at least this many children from the beginning, so that the rows keep their places, and finds the selected one. */
async function reread(path, match, length, isWanted) {
    const start = {children: [], pinned: null, order: await orderOf(path), match, sent: match};
    let branch = await extended(path, start, Math.min(LATER_PIECES, Math.max(FIRST_PIECE, length)));
    const isShort = () => branch.children.length < length || (branch.total <= MAX_REACHED && lackedName(path, branch) > branch.next);
    while (branch.next != null && isShort() && isWanted()) {
        branch = await extended(path, branch);
    }
    const name = branch.next != null && lackedName(path, branch);
    return {...branch, pinned: name ? await childNamed(path, name) : null};
}

async function load(path, known, read) {
    const waiting = {...known, isLoading: true, error: null};
    // The person may close or filter the branch meanwhile.
    const isWanted = () => branches.value.open.get(path) === waiting;
    put(path, waiting);
    const loaded = await read(isWanted).catch(error => error.code === 'no_node' ? {children: [], pinned: null, total: 0, next: null} : {error});
    if (isWanted()) {
        put(path, {...known, error: null, ...loaded, isLoading: false});
    }
}

/** Opens a znode, or reads its children again. */
export function open(path, match = branches.value.open.get(path)?.match) {
    const known = {children: [], ...branches.value.open.get(path)};
    return load(path, {...known, match}, isWanted => reread(path, match, match === known.match ? known.children.length : 0, isWanted));
}

export const close = path => put(path, null);

export function loadMore(path) {
    const branch = branches.value.open.get(path);
    return branch?.next != null && !branch.isLoading && load(path, branch, () => extended(path, branch));
}

/** Selects a path, and opens its ancestors. It reads those again that lack it, because it may be new. */
export function reveal(path) {
    selection = lineage(path);
    for (const each of lineage(parentOf(path))) {
        const branch = branches.value.open.get(each);
        if (!branch || lackedName(each, branch)) {
            open(each);
        }
    }
}

/** Reads the open branches again that a change at this path concerns. */
export const refresh = path => [...branches.value.open.keys()]
    .filter(each => path === '/' || each === parentOf(path) || each === parentOf(parentOf(path)) || `${each}/`.startsWith(`${path}/`))
    .forEach(each => open(each));

/**
 * Returns the visible rows. A row of a znode has a path. A row with moreOf stands for children that are not loaded, and a row
 * with a note explains why there are none.
 */
export function rowsOf(opened) {
    const rows = [];
    function add(path, child, level, place, siblings) {
        const branch = opened.get(path);
        const total = branch?.total ?? child.numChildren;
        rows.push({path, kind: child.kind, level, place, siblings, total, isOpen: Boolean(branch), match: branch?.match, order: branch?.order});
        if (!branch) {
            return;
        }
        const isPinned = branch.pinned && branch.next != null && !branch.children.some(each => each.name === branch.pinned.name);
        const children = isPinned ? [branch.pinned, ...branch.children] : branch.children;
        children.forEach((each, i) => add(childOf(path, each.name), each, level + 1, i + 1, branch.next == null ? children.length : -1));
        if (branch.error || (branch.match && children.length === 0 && !branch.isLoading && branch.next == null)) {
            rows.push({level: level + 1, note: branch.error?.message ?? 'No matching children.'});
        } else if (branch.next != null) {
            rows.push({level: level + 1, note: 'Loading more…', moreOf: path});
        }
    }
    add('/', {numChildren: 1}, 1, 1, 1);
    return rows;
}
