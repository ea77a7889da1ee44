// The part of the tree that the page has loaded. Children arrive in pieces, as the person scrolls.
import {store} from '../core/view.js';
import {get, treePath} from '../core/api.js';
import {childOf, lineage, nameOf, parentOf} from '../core/format.js';

const FIRST_PIECE = 200;
const LATER_PIECES = 5_000;

/** For each sorted piece, the server looks at all children. So a wider znode is listed in the order of its storage. */
const MAX_SORTED = 100_000;

/** The open znodes by path: {children, total, next, order, match, sent, isLoading, error}. sent is the filter that the server has got. */
export const branches = store({open: new Map()});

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

async function load(path, known, after) {
    const waiting = {...known, isLoading: true, error: null};
    put(path, waiting);
    let loaded;
    try {
        const order = after ? known.order : await orderOf(path);
        const read = match => get(treePath(path), {op: 'children', order, after, match, limit: after ? LATER_PIECES : FIRST_PIECE});
        let sent = after ? known.sent : known.match;
        let piece = await read(sent);
        // The tree shows URL-encoded names as text, so a filter that finds nothing may be a part of such a text.
        if (sent && sent === known.match && piece.children.length === 0 && piece.next == null && encodeURIComponent(sent) !== sent
            && (!after || known.children.length === 0)) {
            sent = encodeURIComponent(sent);
            after = null;
            piece = await read(sent);
        }
        loaded = {sent, order, children: after ? known.children.concat(piece.children) : piece.children, total: piece.numChildren, next: piece.next};
    } catch (error) {
        loaded = {error, ...(error.code === 'no_node' && {children: [], total: 0, error: null})};
    }
    // The person may have closed or filtered the branch meanwhile.
    if (branches.value.open.get(path) === waiting) {
        put(path, {...known, error: null, ...loaded, isLoading: false});
    }
}

/** Opens a znode, or reads its children again. */
export function open(path, match = branches.value.open.get(path)?.match) {
    return load(path, {children: [], ...branches.value.open.get(path), match}, null);
}

export const close = path => put(path, null);

export function loadMore(path) {
    const branch = branches.value.open.get(path);
    return branch?.next != null && !branch.isLoading && load(path, branch, branch.next);
}

/** Opens the ancestors of a path. */
export const reveal = path => lineage(parentOf(path)).filter(each => !branches.value.open.has(each)).forEach(each => open(each));

/** Reads the open branches again that a change at this path concerns. */
export const refresh = path => [...branches.value.open.keys()]
    .filter(each => path === '/' || each === parentOf(path) || each === parentOf(parentOf(path)) || `${each}/`.startsWith(`${path}/`))
    .forEach(each => open(each));

/**
 * Returns the visible rows. A row of a znode has a path. A row with moreOf stands for children that are not loaded, and a row
 * with a note explains why there are none.
 */
export function rowsOf(opened, selected) {
    const rows = [];
    const chain = lineage(selected);
    function add(path, child, level, place, siblings) {
        const branch = opened.get(path);
        const total = branch?.total ?? child.numChildren;
        rows.push({path, kind: child.kind, level, place, siblings, total, isOpen: Boolean(branch), match: branch?.match, order: branch?.order});
        if (!branch) {
            return;
        }
        // The selected znode appears even if its piece is not loaded yet.
        const wanted = chain[level - 1] === path && chain[level] && nameOf(chain[level]);
        const isPinned = wanted && branch.next != null && !branch.match && !branch.children.some(each => each.name === wanted);
        const children = isPinned ? [{name: wanted, numChildren: 0}, ...branch.children] : branch.children;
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
