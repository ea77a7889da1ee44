// Dialogs that end a session, and that move clients to other servers. Each shows the effect first.
import {h, useEffect, useState} from '../core/view.js';
import {get, post} from '../core/api.js';
import {count, millis, plural} from '../core/format.js';
import {useAction, useAnswer} from '../core/requests.js';
import {announce, Dialog} from '../ui/dialog.js';
import {Failure, Loaded, Notice, Table} from '../ui/parts.js';

// The figures of synod balance, which explains them.
const ROUND_MILLIS = 1_000;
const RATE = 10;
const SETTLING_ROUNDS = 5;
const SAMPLE = 20;

const staysFor = ({timeoutMillis, lockDelayMillis}) => timeoutMillis + (lockDelayMillis ?? 0);

export function EndSessionDialog({id, onClose}) {
    const path = `api/v1/revocation/${encodeURIComponent(id)}`;
    const answer = useAnswer(path);
    const action = useAction();
    async function end() {
        await post(path);
        announce(`The client cannot continue session ${id}. Its locks are free in about ${millis(staysFor(answer.data))}.`);
        onClose();
    }
    const isReady = answer.data?.state === 'open' && !answer.data.refusal;
    return h(Dialog, {title: `End session ${id}`, submit: 'End the session', isDangerous: true, isReady, action, onSubmit: end, onClose},
        h(Loaded, {answer}, ({service, state, refusal, label, timeoutMillis, lockDelayMillis, numPaths, paths}) => state === 'gone' ? h(Notice, 'This session has ended.') : [
            refusal && h(Notice, {level: 'critical'}, `Not possible: ${refusal}.`),
            state === 'ending' && h(Notice, 'An admin has ended this session already.'),
            h('p', `The client ${label ? `(${label}) ` : ''}is disconnected at once. Its locks stay for ${millis(staysFor(answer.data))}, because it may rely on them for so long.`,
                lockDelayMillis > 0 && ` That is its lease of ${millis(timeoutMillis)}, and a lock delay of ${millis(lockDelayMillis)}.`),
            numPaths != null && h('p', service === 'locks' ? `It holds or waits for ${plural(numPaths, 'lock')}.` : `It then loses ${plural(numPaths, 'ephemeral znode')}.`),
            paths.length > 0 && h('ul.paths', paths.map(each => h('li.mono', each))),
            h(Notice, {level: 'warning'}, 'This does not stop the client process. If it is still running, stop it first.'),
        ]));
}

const totalOf = loads => loads.reduce((sum, load) => sum + load.clients, 0);
const limitOf = (first, loads) => Math.ceil(Math.max(totalOf(first), totalOf(loads)) * 11 / (10 * loads.length));
const surplusOf = (load, limit) => Math.max(0, Math.min(load.movable, load.clients - limit));
const maxMovesOf = first => first.reduce((sum, load) => sum + surplusOf(load, limitOf(first, first)), 0);
const loadsOf = (ids, ageMillis) => Promise.all(ids.map(async member => ({member, ...await get('api/v1/balance', {member, ageMillis})})));

const isSettled = (first, loads) => totalOf(loads) >= totalOf(first) && loads.every(load => surplusOf(load, limitOf(first, loads)) === 0);

// A run has the first loads, the numbers of moved and of allowed clients, and the servers that each moved session has left.
const serversLeftBy = (run, session) => run.serversLeft.get(session) ?? [];
const isStranded = (run, session, load) => serversLeftBy(run, session).includes(load.member) || serversLeftBy(run, session).length >= run.first.length - 1;
const passableOf = (run, load) => load.arrived.filter(session => run.serversLeft.has(session) && !isStranded(run, session, load))
    .sort((a, b) => serversLeftBy(run, a).length - serversLeftBy(run, b).length);

/** Returns true if many clients have moved, and none has found an emptier server. */
function isFutile(run, loads) {
    const {first, moved} = run;
    const underWay = loads.reduce((sum, load) => sum + passableOf(run, load).length, Math.max(0, totalOf(first) - totalOf(loads)));
    return moved - underWay >= SAMPLE && !loads.some((load, i) => first[i].clients < limitOf(first, first) && load.clients > first[i].clients);
}

/** Returns the requests of the next round. A server passes on the clients that this run has brought, before it disturbs others. */
const nextMoves = (run, loads) => loads.toSorted((a, b) => b.clients - a.clients).flatMap(load => {
    const excess = Math.max(0, load.clients - limitOf(run.first, loads));
    const sessions = passableOf(run, load).slice(0, excess);
    const others = run.moved < run.maxMoves ? Math.min(load.movable, excess - sessions.length) : 0;
    return [{member: load.member, count: sessions.length, sessions: sessions.slice(0, RATE).join(',')}, {member: load.member, count: others}];
}).filter(move => move.count > 0);

async function moveSome(run, loads, age) {
    let disconnects = 0;
    for (const move of nextMoves(run, loads)) {
        const wanted = Math.min(move.count, RATE - disconnects, move.sessions ? RATE : run.maxMoves - run.moved);
        if (wanted > 0) {
            const {moved, movedSessions} = await post('api/v1/balance', {...move, count: wanted, ageMillis: age()});
            movedSessions.forEach(session => run.serversLeft.set(session, [...serversLeftBy(run, session), move.member]));
            run.moved += move.sessions ? 0 : moved;
            disconnects += moved;
        }
    }
    return disconnects;
}

/** Returns the reason why the clients are still uneven, or null. */
function failureOf(run, loads, isStopped) {
    const limit = limitOf(run.first, loads);
    const full = loads.filter(load => load.clients > limit);
    if (full.length === 0) {
        return null;
    }
    if (isFutile(run, loads) || full.some(load => load.arrived.some(session => isStranded(run, session, load)))) {
        return 'Clients have come back to a full server, by chance or because they know no other. Give them the addresses of all servers if they lack any, and try again.';
    }
    if (run.moved === run.maxMoves && full.some(load => load.movable > 0)) {
        return `The maximum of ${plural(run.maxMoves, 'client')} has moved, and the servers are still uneven. You can move more.`;
    }
    return `A server still has more than ${plural(limit, 'client')}.${isStopped ? '' : ' They are busy or spared, or have connected meanwhile.'}`;
}

/** Moves clients until that does not help any more. Returns the reason if they are still uneven. */
async function balance(ids, maxMoves, isWanted, onLoads) {
    const start = performance.now();
    const age = () => Math.floor(performance.now() - start);
    const run = {first: await loadsOf(ids, 0), maxMoves, moved: 0, serversLeft: new Map()};
    let loads = run.first;
    const isOver = () => (totalOf(loads) >= totalOf(run.first) && nextMoves(run, loads).length === 0) || isFutile(run, loads);
    for (let idleRounds = 0; isWanted() && idleRounds < SETTLING_ROUNDS && !isOver();) {
        idleRounds = await moveSome(run, loads, age) > 0 ? 0 : idleRounds + 1;
        await new Promise(done => setTimeout(done, ROUND_MILLIS));
        loads = await loadsOf(ids, age());
        onLoads(loads);
    }
    return failureOf(run, loads, !isWanted());
}

export function BalanceDialog({ids, onClose}) {
    const [loads, setLoads] = useState(null);
    const preview = useAction();
    const action = useAction();
    useEffect(() => void preview.run(async () => setLoads(await loadsOf(ids, 0))), []);
    async function run(isWanted) {
        const failure = await balance(ids, maxMovesOf(loads), isWanted, setLoads);
        if (failure) {
            throw new Error(failure);
        }
        announce('The clients are even.');
        onClose();
    }
    const limit = loads && limitOf(loads, loads);
    const isReady = loads != null && !isSettled(loads, loads);
    const owners = loads?.reduce((sum, load) => sum + load.owners, 0);
    const holders = loads?.reduce((sum, load) => sum + load.holders, 0);
    const columns = [
        ['Server', load => `Server ${load.member}`, 'main'],
        ['Clients', load => count(load.clients), 'number'],
        ['Can move', load => count(load.movable), 'number'],
        ['To move', load => count(surplusOf(load, limit)), 'number'],
    ];
    return h(Dialog, {title: 'Balance the clients', submit: 'Move clients', isReady, canStop: true, action, onSubmit: run, onClose},
        h(Failure, {error: preview.error}),
        loads && h(Table, {columns, rows: loads, keyOf: load => load.member}),
        isReady && !action.isBusy && h('p', h('b', `At most ${plural(maxMovesOf(loads), 'client')} will be disconnected.`),
            loads.length > 2 && ` Clients choose their next server, so one that lands on a full server moves again, up to ${loads.length - 1} times in all.`),
        holders > 0 && h('p', `Lock holders and leaders (${count(holders)}) stay connected. To move them too, run synod balance --include-holders.`),
        h('p', `The fullest servers disconnect up to ${RATE} idle clients in a second, while this dialog is open. The clients keep their sessions.`,
            ' ClickHouse, local sessions and timeouts below 6 s are spared. All servers must answer.'),
        owners > 0 && h(Notice, {level: 'warning'}, `Owners of ephemeral znodes (${count(owners)}) move last, because they may hold locks of unknown recipes.`));
}
