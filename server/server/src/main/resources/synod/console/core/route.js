// The address of a page: #/data?path=/app&member=2. It holds all that a colleague needs to see the same page.
import {store} from './view.js';

function parse() {
    const [, page, query] = location.hash.match(/^#?\/?([^?]*)\??(.*)$/s);
    return {page: page || 'now', query: Object.fromEntries(new URLSearchParams(query))};
}

export const route = store(parse());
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

export function go(page, query) {
    location.hash = href(page, query);
}

/** Changes arguments of the current page, without a new entry in the history of the browser. */
export function adjust(changes) {
    history.replaceState(null, '', href(route.value.page, {...route.value.query, ...changes}));
    route.set(parse());
}
