// The address of a page: #/data?path=/app&member=2. It holds all that a colleague needs to see the same page.
import {store} from './view.js';

function parse() {
    const [, page, query] = location.hash.match(/^#?\/?([^?]*)\??(.*)$/s);
    return {page: page || 'now', query: Object.fromEntries(new URLSearchParams(query))};
}

/** repeats counts the visits to the address that was open already. */
export const route = store({...parse(), repeats: 0});
addEventListener('hashchange', () => route.set(parse()));

/** Returns the text of a query, without empty arguments. */
export function queryText(query) {
    const given = Object.entries(query).filter(([, value]) => value != null && value !== '');
    return given.length ? '?' + new URLSearchParams(given).toString().replaceAll('%2F', '/') : '';
}

/** Returns the address of a page. It keeps the chosen member. */
export function href(page, query = {}) {
    return `#/${page}${queryText({member: route.value.query.member, ...query})}`;
}

/** Opens a page. If it is open already, it reads its data again. */
export function go(page, query) {
    const before = location.hash;
    location.hash = href(page, query);
    if (location.hash === before) {
        route.set({repeats: route.value.repeats + 1});
    }
}

export const useRepeats = () => route.use(state => state.repeats);

/** Changes arguments of the current page, without a new entry in the history of the browser. */
export function adjust(changes) {
    history.replaceState(null, '', href(route.value.page, {...route.value.query, ...changes}));
    route.set(parse());
}
