// Merges what the servers know about sessions. SessionStory and SessionsVerb do the same in the command line.
import {exactTime} from './format.js';
import {getFromAll, getFromHeard, missingOf} from './others.js';

const EXPIRED = 'expired';
const CLOSED = 'closed by the client';
const STALL = /; in (that time|the minute before), /;
const MAX_ROWS = 1_000;

function eventsOf(reports) {
    const events = [];
    for (const {id, answer} of reports) {
        for (const line of answer.lines.slice(1)) {
            const [, time, text] = line.match(/^(.*?) {2}(.*)$/s) ?? [line, '', line];
            const isCommon = text === EXPIRED || text === CLOSED;
            if (!isCommon || !events.some(event => event.text === text)) {
                const millis = Date.parse(time.replace(' ', 'T').replace(' ', '')) || 0;
                events.push({millis, time: millis ? exactTime(millis) : time, server: isCommon ? 'all' : `server ${id}`, text, isCommon});
            }
        }
    }
    return events.sort((one, other) => one.millis - other.millis || one.isCommon - other.isCommon);
}

function causeOf(events, isComplete) {
    if (!events.some(event => event.text.includes('no message from the client'))) {
        return null;
    }
    const stalled = [...new Set(events.filter(event => STALL.test(event.text)).map(event => event.server))];
    return stalled.length
        ? `Cause: possibly the stall of ${stalled.join(' and ')}. If that is much shorter than the timeout, check the client.`
        : `Cause: ${isComplete ? 'no server with a part in the session has stalled' : 'no stall is known'}. The client was frozen, has died, or could not reach a server.`;
}

/** Reads one session from all members. Returns the answer of the server with its client, and the lines of all. */
export async function getSession(path) {
    const all = await getFromAll(path, {});
    const reports = all.filter(({answer}) => answer?.lines.length);
    const events = eventsOf(reports);
    // A server that lags can still have a session that has ended.
    const hasEnded = events.some(event => event.text.startsWith(EXPIRED) || event.text === CLOSED);
    const fitting = reports.filter(({answer}) => answer.lines[0].includes(': not open') === hasEnded);
    const best = fitting.find(({answer}) => answer.connection) ?? fitting[0] ?? all.find(({answer}) => answer);
    const state = best.answer.lines[0]
        ?.replace(', as far as this server knows', hasEnded ? '' : ', and no server that has answered remembers its end')
        .replace('this server', `server ${best.id}`);
    const width = Math.max(0, ...events.map(event => event.server.length));
    const lines = [
        state,
        ...events.map(({time, server, text}) => `${time}  ${server.padEnd(width)}  ${text}`),
        causeOf(events, reports.length === all.length),
        ...missingOf(all),
    ];
    return {...best.answer, lines: lines.filter(Boolean)};
}

function merged(views) {
    const home = views.find(view => view.address) ?? views[0];
    const reasons = [
        ...views.filter(view => view.reason.startsWith('ended by')).map(view => view.reason.replaceAll('this server', `server ${view.server}`)),
        ...views.filter(view => view.address && view.reason.startsWith('expired; '))
            .map(view => `server ${view.server} had the client, and ${view.reason.slice('expired; '.length).replace('this server', 'it')}`),
    ];
    return {...home, reason: reasons.join('; ') || home.reason.split(';')[0]};
}

/** Reads the ended sessions of all members. Only one server knows the address of a session, so the filter follows the merge. */
export async function getEnded(path, {match = '', limit}) {
    const all = await getFromAll(path, {ended: true, limit: match ? MAX_ROWS : limit});
    const byId = new Map();
    for (const {id, answer} of all) {
        answer?.sessions.forEach(session => byId.set(session.id, [...byId.get(session.id) ?? [], {...session, server: id}]));
    }
    const wanted = match.toLowerCase();
    const sessions = [...byId.values()].map(merged).filter(session => session.id.includes(wanted) || session.address?.includes(wanted));
    return {sessions: sessions.sort((one, other) => other.timeMillis - one.timeMillis).slice(0, limit), missing: missingOf(all)};
}

/** Reads one page of the connected sessions of all members. Each sends its first ones after the cursor, in the order of their ids. */
export async function getConnected(path, query) {
    const all = await getFromHeard(path, query);
    const answered = all.filter(({answer}) => answer);
    const sorted = answered.flatMap(({id, answer}) => answer.sessions.map(session => ({...session, server: id})))
        .sort((one, other) => BigInt(one.id) < BigInt(other.id) ? -1 : 1);
    const sessions = sorted.slice(0, query.limit);
    const hasMore = sorted.length > sessions.length || answered.some(({answer}) => answer.next);
    const total = answered.reduce((sum, {answer}) => sum + answer.total, 0);
    return {total, sessions, next: hasMore ? sessions.at(-1).id : null, missing: missingOf(all)};
}
