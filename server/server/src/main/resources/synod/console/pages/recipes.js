// The locks and elections that client libraries keep in znodes.
import {h, useEffect, useState} from '../core/view.js';
import {treePath} from '../core/api.js';
import {childOf, count, plural, span} from '../core/format.js';
import {live} from '../core/live.js';
import {getFromAll} from '../core/others.js';
import {useAnswer} from '../core/requests.js';
import {useRole} from '../core/roles.js';
import {adjust, href} from '../core/route.js';
import {Badge, Card, Empty, Filter, Loaded, PathLink, Reload, SessionLink, Table, Time} from '../ui/parts.js';

const EVERY_MILLIS = 5_000;

/** Each answer scans ephemeral znodes, so the page repeats only a short scan by itself. */
const MAX_REPEATED_ZNODES = 20_000;

const IDS_PER_REQUEST = 100;

/** Only the server with the connection of a session knows its address. */
async function readAddresses(path, {ids}) {
    const addresses = {};
    for (let from = 0; from < ids.length; from += IDS_PER_REQUEST) {
        const all = await getFromAll(path, {ids: ids.slice(from, from + IDS_PER_REQUEST).join(',')});
        all.flatMap(({answer}) => answer?.sessions ?? []).forEach(({id, address}) => addresses[id] = address);
    }
    return addresses;
}

function useAddresses(recipes) {
    const ids = [...new Set(recipes.flatMap(recipe => recipe.contenders.map(each => each.session)))].sort();
    return useAnswer('api/v1/sessions', {ids}, 6 * EVERY_MILLIS, readAddresses).data ?? {};
}

function Recipe({recipe: {path, queuePath, library, kind, contenders, numContenders}, addresses, onEnd}) {
    const {isAdmin} = useRole();
    const state = each => ({
        holds: h(Badge, {level: 'ok'}, {election: 'leader', semaphore: 'lease holder'}[kind] ?? 'holder'),
        waits: h(Badge, {level: 'info'}, `waiting, position ${each.place}`),
        unknown: h(Badge, {level: 'warning'}, 'unknown'),
    })[each.state];
    const columns = [
        ['Client', each => h('a', {href: href('data', {path: childOf(each.inQueuePath ? queuePath : path, each.name)})}, h('b', each.label || 'no name')), 'main'],
        ['Address', each => addresses[each.session] ?? 'unknown'],
        ['State', state],
        ['Mode', each => each.mode],
        ['Requested', each => [h(Time, {at: each.since}), ` (${span(live.value.now.timeMillis - each.since)} ago)`]],
        ['Session', each => h(SessionLink, {id: each.session}), 'wide'],
        isAdmin && ['Actions', each => h('button.small', {onClick: () => onEnd(each.session)}, 'End session')],
    ];
    const more = numContenders - contenders.length;
    return h('div.lock',
        h('div.card-head', h('h3', h(PathLink, {path})), h('span.muted', `${library} ${kind}`)),
        h(Table, {columns, rows: contenders, keyOf: each => each.name, empty: 'You may not read its first clients.'}),
        more > 0 && h('p.muted', `${plural(more, 'more client')}: later in the queue, or hidden from you.`));
}

export function Recipes({query, onEnd}) {
    const {match = '', below = '', recipesAfter: after} = query;
    const [isLarge, setLarge] = useState(false);
    const root = `/${below.replace(/^\/|\/$/g, '')}`;
    const answer = useAnswer(treePath(root), {op: 'recipes', order: 'session', after}, isLarge ? 0 : EVERY_MILLIS);
    useEffect(() => {
        if (answer.data) {
            setLarge(answer.data.searched > MAX_REPEATED_ZNODES);
        }
    }, [answer.data]);
    const addresses = useAddresses(answer.data?.recipes ?? []);
    const page = (text, recipesAfter) => h('a.button', {href: href('locks', {...query, recipesAfter})}, text);
    return h(Card, {title: 'Locks and elections in znodes', tools: h(Reload, {answer})},
        h('div.tools', h(Filter, {label: 'Only below this path', value: below, onChange: text => adjust({below: text, recipesAfter: null})})),
        h(Loaded, {answer}, ({recipes, searched, next}) => {
            const shown = recipes
                .filter(recipe => [recipe.path, ...recipe.contenders.map(each => each.label)].some(text => text.includes(match)))
                .toSorted((a, b) => a.path < b.path ? -1 : 1);
            return [
                shown.map(recipe => h(Recipe, {key: recipe.path, recipe, addresses, onEnd})),
                shown.length === 0 && h(Empty, `None in ${after || next ? 'this part of ' : ''}the znodes that you may read.`),
                (after || next) && h('div.tools',
                    after && page('First page', null),
                    next && page('Continue searching', next),
                    h('span.muted', `Searched ${count(searched)} ephemeral znodes.`)),
            ];
        }));
}
