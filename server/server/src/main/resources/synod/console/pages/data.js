// The tree of znodes, with one znode or the hits of a search next to it.
import {h, useEffect, useState} from '../core/view.js';
import {get, inPieces, treePath} from '../core/api.js';
import {count, plural} from '../core/format.js';
import {useAction} from '../core/requests.js';
import {adjust, go, href, useRepeats} from '../core/route.js';
import {Tree} from '../data/tree.js';
import {Znode} from '../data/znode.js';
import {Card, Choice, Empty, Failure, PathLink} from '../ui/parts.js';

const MAX_HITS = 200;

function Hits({path, text, where}) {
    const [found, setFound] = useState({hits: [], searched: 0, isComplete: false});
    const action = useAction();
    useEffect(() => {
        action.run(async isWanted => {
            const all = {hits: [], searched: 0};
            const isComplete = await inPieces(
                after => get(treePath(path), {op: 'search', text, in: where, after}),
                piece => setFound({...Object.assign(all, {hits: all.hits.concat(piece.hits), searched: all.searched + piece.searched})}),
                () => isWanted() && all.hits.length < MAX_HITS);
            setFound({...all, isComplete});
        });
    }, []);
    const options = [['both', 'Names and data'], ['names', 'Names'], ['data', 'Data']];
    return h(Card, {title: `Search for “${text}”`, tools: h(Choice, {label: 'Search in', options, value: where, onChange: value => adjust({in: value})})},
        h(Failure, {error: action.error}),
        h('p.muted', {'data-loading': action.isBusy || undefined}, `${plural(found.hits.length, 'hit')} in ${count(found.searched)} znodes`,
            action.isBusy ? ' so far…' : found.hits.length >= MAX_HITS && !found.isComplete ? '. There may be more: search for a longer text.' : '.'),
        found.isComplete && found.hits.length === 0 && h(Empty, 'No znode that you may read contains this text.'),
        found.hits.length > 0 && h('ul.paths', found.hits.map(hit => h('li', h(PathLink, hit), hit.excerpt && h('p.mono.muted', hit.excerpt)))));
}

export function DataPage({query}) {
    const path = query.path?.startsWith('/') ? query.path : '/';
    const where = query.in ?? 'both';
    const repeats = useRepeats();
    return [
        // The search field cannot tell a path from a value that begins with a slash.
        query.typed && h('p.muted', 'Your text was read as a path. ', h('a', {href: href('data', {find: query.typed})}, 'Search for it in names and data'), '.'),
        h('div.browser',
            h(Tree, {selected: path, onSelect: next => go('data', {path: next})}),
            query.find ? h(Hits, {key: `${repeats} ${where} ${path} ${query.find}`, path, text: query.find, where}) : h(Znode, {key: path, path})),
    ];
}
