// The state of the ensemble in words.
import {capital, moment, sentence, serverList} from './format.js';
import {attentionOf} from './others.js';

function votes({voters, silentVoters, recoveringVoters, unfitVoters, mayFail}) {
    if (voters <= 1) {
        return 'This server is the only voter, so there is no failover.';
    }
    const spare = ['none', 'one', 'two', 'three', 'four'][mayFail] ?? mayFail;
    return `${voters - silentVoters.length - recoveringVoters.length - unfitVoters.length} of ${voters} vote${mayFail == null || mayFail < 0 ? '' : `, ${spare} may fail`}.`;
}

function lost({failure, receivedAt}, member) {
    const server = member && failure.status === 502 ? `server ${member}` : 'the server';
    const since = receivedAt ? ` The metrics are from ${moment(receivedAt)}.` : '';
    return failure.status > 0 && failure.status !== 502
        ? {title: 'The server refused the request.', text: failure.message + since}
        : {
            title: receivedAt ? `No contact with ${server} since ${moment(receivedAt)}.` : `No contact with ${server}.`,
            text: `${failure.status ? failure.message : ''} The ensemble may still work. Reconnecting.${since}`,
        };
}

/** Returns {level, title, text, isStale} for the live state; null before the first answer. */
export function verdict(state, member, answers) {
    if (state.failure) {
        return {level: 'critical', isStale: true, ...lost(state, member)};
    }
    if (!state.now) {
        return null;
    }
    const {server, ensemble, problem} = state.now;
    if (problem) {
        const isLeaderless = problem.reason === 'no-quorum';
        return {
            level: 'critical',
            isStale: isLeaderless,
            title: isLeaderless ? `Server ${server.id} has no leader.` : `Server ${server.id} is not serving clients.`,
            text: sentence(problem.text) + (isLeaderless ? ' Writes are blocked, and its data may be stale.' : ''),
        };
    }
    const leads = ensemble.voters > 1 && server.leader != null ? ` Server ${server.leader} is the leader.` : '';
    const {items, unchecked} = attentionOf(state.now, answers);
    const worst = items.find(item => item.level === 'critical') ?? items[0];
    if (worst) {
        const place = worst.servers.includes(server.id) ? '' : `${capital(serverList(worst.servers))}: `;
        return {level: worst.level, title: place + worst.text, text: votes(ensemble) + leads};
    }
    return {level: 'ok', title: unchecked.length ? `Server ${server.id} is healthy. Some servers were not checked.` : 'Healthy.', text: votes(ensemble) + leads};
}
