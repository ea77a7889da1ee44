// The alerts of the other servers. Each server checks only its own metrics.
import {get, login} from './api.js';
import {live} from './live.js';
import {store} from './view.js';

const EVERY_MILLIS = 15_000;
const TICK_MILLIS = 1_000;

/** A server slows down an address that it refuses often, so a failure is repeated later. */
const AFTER_FAILURE_MILLIS = 60_000;

/** For each number of a server: {attention}, or {error} if it gave no answer. */
export const others = store({});

const due = new Map();

async function ask(id) {
    due.set(id, Infinity);
    const answer = await get('api/v1/now', {series: false, member: id === live.value.own ? null : id}).catch(error => ({error}));
    due.set(id, Date.now() + (answer.error ? AFTER_FAILURE_MILLIS : EVERY_MILLIS));
    others.set({[id]: {attention: answer.attention, error: answer.error}});
}

const idsOf = ({server, ensemble}) => (ensemble?.ids ?? []).filter(id => id !== server.id && !ensemble.silentVoters.includes(id));

setInterval(() => {
    const {now, failure} = live.value;
    if (now && !failure && login.value.phase === 'in' && !document.hidden) {
        idsOf(now).filter(id => (due.get(id) ?? 0) <= Date.now()).forEach(ask);
    }
}, TICK_MILLIS);

/**
 * Returns {items, unchecked}. The items need attention, and have the numbers of the servers that report them. unchecked has the servers
 * that run, but whose alerts are unknown.
 */
export function attentionOf(now, answers) {
    const ids = idsOf(now);
    // The shown server has newer news of missing voters.
    const isNews = item => !['NoLeader', 'NoFailureTolerated'].includes(item.alert)
        && !(item.alert === 'ServerDown' && now.ensemble.ids.length === now.ensemble.voters);
    const items = new Map();
    for (const [id, attention] of [[now.server.id, now.attention], ...ids.map(id => [id, answers[id]?.attention?.filter(isNews)])]) {
        for (const item of attention ?? []) {
            const key = item.alert === 'LeaderChanges' ? item.alert : item.text;
            items.set(key, {...item, servers: [], ...items.get(key)});
            items.get(key).servers.push(id);
        }
    }
    return {items: [...items.values()], unchecked: ids.filter(id => !answers[id]?.attention)};
}
