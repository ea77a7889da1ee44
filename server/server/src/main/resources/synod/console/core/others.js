// The alerts of the other servers, and the symptoms of all. Each server checks only its own metrics and clients.
import {get, login} from './api.js';
import {live} from './live.js';
import {store} from './view.js';

const EVERY_MILLIS = 15_000;
const TICK_MILLIS = 1_000;

/** A server slows down an address that it refuses often, so a failure is repeated later. */
const AFTER_FAILURE_MILLIS = 60_000;

/** For each number of a server: {attention, symptoms}, or {error} if it gave no answer. */
export const others = store({});

const due = new Map();

async function ask(id) {
    due.set(id, Infinity);
    const answer = await get('api/v1/now', {series: false, member: id === live.value.own ? null : id}).catch(error => ({error}));
    due.set(id, Date.now() + (answer.error ? AFTER_FAILURE_MILLIS : EVERY_MILLIS));
    others.set({[id]: {attention: answer.attention, symptoms: answer.symptoms, error: answer.error}});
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

/** Sends a request to every member. Returns {id, answer} or {id, error} for each, and fails only if all fail. */
export async function getFromAll(path, query) {
    const {now, own} = live.value;
    const all = await Promise.all([...new Set([own, ...now.ensemble.ids])].map(id =>
        get(path, {...query, member: id === own ? null : id}).then(answer => ({id, answer}), error => ({id, error}))));
    if (all.every(({error}) => error)) {
        throw all[0].error;
    }
    return all;
}
