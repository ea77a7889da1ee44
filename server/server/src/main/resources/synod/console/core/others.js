// The alerts and the load of the other servers, and the symptoms of all. Each server checks only its own metrics and clients.
import {ApiError, get, login} from './api.js';
import {live} from './live.js';
import {store} from './view.js';

const EVERY_MILLIS = 5_000;
const TICK_MILLIS = 1_000;
const PATIENCE_MILLIS = 5_000;

/** A server slows down an address that it refuses often, so a failure is repeated later. */
const AFTER_FAILURE_MILLIS = 30_000;

/** For each number of a server: {attention, symptoms, server, current}, or {error} if it gave no answer. */
export const others = store({});

const due = new Map();

async function ask(id) {
    due.set(id, Infinity);
    const answer = await get('api/v1/now', {series: false, member: id === live.value.own ? null : id}).catch(error => ({error}));
    due.set(id, Date.now() + (answer.error ? AFTER_FAILURE_MILLIS : EVERY_MILLIS));
    others.set({[id]: {attention: answer.attention, symptoms: answer.symptoms, server: answer.server, current: answer.current, error: answer.error}});
}

const idsOf = ({server, ensemble}) => (ensemble?.ids ?? []).filter(id => id !== server.id && !ensemble.silentVoters.includes(id));

setInterval(() => {
    const {now, failure} = live.value;
    if (now && !failure && login.value.phase === 'in' && !document.hidden) {
        // Symptoms depend on the login, so the stream of the shown server lacks them.
        [now.server.id, ...idsOf(now)].filter(id => (due.get(id) ?? 0) <= Date.now()).forEach(ask);
    }
}, TICK_MILLIS);

/** Servers measure the same tree at different moments, so their figures differ. */
function keyOf({alert, kind, text}) {
    if (alert === 'LeaderChanges' || kind === 'largest-subtrees') {
        return alert ?? kind;
    }
    return kind === 'long-list' ? text.replace(/\d+ (children|bytes)/g, '') : text;
}

/**
 * Returns {items, unchecked}. The items need attention, and have the numbers of the servers that report them. unchecked has the servers
 * that run, but whose alerts are unknown.
 */
export function attentionOf(now, answers) {
    const ids = idsOf(now);
    // The shown server has newer news of missing voters.
    const isNews = item => !['NoLeader', 'WritesStopped', 'NoFailureTolerated'].includes(item.alert)
        && !(item.alert === 'ServerDown' && now.ensemble.ids.length === now.ensemble.voters);
    const items = new Map();
    for (const [id, attention] of [[now.server.id, now.attention], ...ids.map(id => [id, answers[id]?.attention?.filter(isNews)])]) {
        const symptoms = (id === now.server.id && now.symptoms) || answers[id]?.symptoms;
        for (const item of [...attention ?? [], ...symptoms ?? []]) {
            const key = keyOf(item);
            items.set(key, {...item, servers: [], ...items.get(key)});
            items.get(key).servers.push(id);
        }
    }
    return {items: [...items.values()].sort((one, other) => (other.level === 'critical') - (one.level === 'critical')), unchecked: ids.filter(id => !answers[id]?.attention)};
}

/** Returns {id, server, current} for each member. A member that is silent or has not answered has only its id. */
export function loadsOf(now, answers) {
    const heard = idsOf(now);
    return [...new Set([...now.ensemble?.ids ?? [], now.server.id])].map(id => {
        const {server, current} = id === now.server.id ? now : (heard.includes(id) && answers[id]) || {};
        return {id, server, current};
    });
}

export const missingOf = all => all.filter(({error}) => error).map(({id, error}) => `No answer from server ${id}: ${error.message}`);

/** Sends a request to every member. Returns {id, answer} or {id, error} for each, and fails only if all fail. */
export async function getFromAll(path, query, ask = member => get(path, {...query, member})) {
    const {now, own} = live.value;
    const all = await Promise.all([...new Set([own, ...now.ensemble.ids])].map(id =>
        ask(id === own ? null : id).then(answer => ({id, answer}), error => ({id, error}))));
    if (all.every(({error}) => error)) {
        throw all[0].error;
    }
    return all;
}

/** Like getFromAll, for lists that must open quickly during an outage: it does not wait for a silent or frozen member. */
export const getFromHeard = (path, query) => getFromAll(path, query, async member => {
    if (live.value.now.ensemble.silentVoters.includes(member)) {
        throw new ApiError(502, 'it is unreachable');
    }
    return get(path, {...query, member}, member == null ? undefined : AbortSignal.timeout(PATIENCE_MILLIS));
});
