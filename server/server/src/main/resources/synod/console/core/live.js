// The state of the chosen server. One request fetches the last 15 minutes, and one stream then keeps them current.
import {get, login, send} from './api.js';
import {route} from './route.js';
import {store} from './view.js';

export const WINDOW_MILLIS = 15 * 60_000;
const STEP_MILLIS = 5_000;
const SILENCE_MILLIS = 4_000;
const FIRST_ANSWER_MILLIS = 10_000;
const RETRY_MILLIS = [500, 1_000, 2_000, 5_000];
const MAX_EVENTS = 1_024;

const EMPTY = {now: null, points: [], events: [], receivedAt: null, failure: null};

/** now is the latest answer of /api/v1/now. own is the number of the server that sent this page, and consoles are those of the others. */
export const live = store({...EMPTY, caller: null, own: null, consoles: []});

let running = null;
let watched;

const pause = millis => new Promise(done => setTimeout(done, millis));

function pointsOf(series) {
    const fields = Object.keys(series ?? {});
    return (series?.timeMillis ?? []).map((_, i) => Object.fromEntries(fields.map(field => [field, series[field][i]])));
}

/** Keeps the older points and events of this page, because a server forgets them when it restarts. */
function onAnswer(now, member) {
    const fresh = now.series ? pointsOf(now.series) : [now.current].filter(Boolean);
    const newest = live.value.points.at(-1)?.timeMillis ?? -Infinity;
    const added = fresh.filter(point => point.timeMillis >= newest + STEP_MILLIS * 0.9);
    const points = added.length
        ? [...live.value.points, ...added].filter(point => point.timeMillis > now.timeMillis - WINDOW_MILLIS)
        : live.value.points;
    onEvents(now.events ?? []);
    live.set({
        now,
        points,
        receivedAt: Date.now(),
        failure: null,
        caller: now.caller ?? live.value.caller,
        own: member ? live.value.own : now.server.id,
        consoles: now.ensemble?.consoles?.filter(({id}) => id !== live.value.own) ?? live.value.consoles,
    });
}

function onEvents(events) {
    const known = new Set(live.value.events.map(event => event.id));
    const added = events.filter(event => !known.has(event.id));
    if (added.length) {
        live.set({events: [...live.value.events, ...added].sort((a, b) => a.timeMillis - b.timeMillis).slice(-MAX_EVENTS)});
    }
}

/** Reads server-sent events. EventSource cannot send the header of the login. */
async function readStream(member, signal, onSign) {
    // The server sends all events that it has. So the page misses none, however long it was away.
    const response = await send('GET', 'api/v1/events', {query: {now: true, member}, signal});
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    let rest = '';
    for (let piece = await reader.read(); !piece.done; piece = await reader.read()) {
        onSign();
        const messages = (rest + piece.value).split('\n\n');
        rest = messages.pop();
        const events = [];
        for (const message of messages) {
            const data = message.match(/^data: ?(.*)$/m)?.[1];
            const name = message.match(/^event: ?(.*)$/m)?.[1];
            if (data && name === 'now') {
                onAnswer(JSON.parse(data), member);
            } else if (data && !name) {
                events.push(JSON.parse(data));
            }
        }
        onEvents(events);
    }
}

/** Follows a server until the connection ends or is silent. */
async function follow(member, stop, onContact) {
    const silence = new AbortController();
    const signal = AbortSignal.any([stop, silence.signal]);
    let timer;
    const expectWithin = millis => {
        clearTimeout(timer);
        timer = setTimeout(() => silence.abort(), millis);
    };
    try {
        expectWithin(FIRST_ANSWER_MILLIS);
        onAnswer(await get('api/v1/now', {member}, signal), member);
        await readStream(member, signal, () => {
            onContact();
            expectWithin(SILENCE_MILLIS);
        });
    } finally {
        clearTimeout(timer);
    }
}

async function keepFollowing(member, stop) {
    for (let failures = 0; !stop.aborted; failures++) {
        try {
            await follow(member, stop, () => failures = 0);
        } catch (error) {
            if (!stop.aborted) {
                live.set({failure: error});
            }
        }
        await pause(RETRY_MILLIS[Math.min(failures, RETRY_MILLIS.length - 1)]);
    }
}

/** A hidden tab needs no figures, and a browser has only six connections to a server. */
function reconsider() {
    const member = route.value.query.member;
    const isWanted = login.value.phase === 'in' && !document.hidden;
    if (!isWanted || member !== watched) {
        running?.abort();
        running = null;
    }
    if (member !== watched) {
        watched = member;
        live.set(EMPTY);
    }
    if (isWanted && !running) {
        running = new AbortController();
        keepFollowing(member, running.signal);
    }
}

login.listen(reconsider);
route.listen(reconsider);
document.addEventListener('visibilitychange', reconsider);
