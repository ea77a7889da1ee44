// The preview and the rules of a change of the members. They are those of bin/synod member, and a test compares the two.
const isVoter = server => server.role === 'voter';
// A new server catches up during the change.
const keepsUp = server => server.is_in_sync !== false || server.role === 'none';
const isAvailable = server => server.is_connected && keepsUp(server) && (server.is_voting || !isVoter(server));
const quorum = voters => Math.floor(voters.length / 2) + 1;
const find = (servers, id) => servers.find(server => server.id === id);
const peerAddress = line => line.replace(/:\d+(:(participant|observer))?(;.*)?$/, '');

const TROUBLES = {
    silent: 'unreachable', unable_to_write: 'cannot write', out_of_space: 'out of space', from_snapshot: 'fetching a snapshot',
    from_journal: 'catching up',
};

export function stateOf(server) {
    if (!server.is_connected) {
        return server.silent_seconds == null ? 'not connected' : `silent for ${server.silent_seconds} s`;
    }
    if (server.role === 'none') {
        return 'waiting to be added';
    }
    if (server.is_in_sync === false) {
        return TROUBLES[server.state];
    }
    return server.is_leader ? 'leader' : !isVoter(server) ? 'observer' : server.is_voting ? 'follower' : 'recovering';
}

/** Returns the numbers of these voters, and how many of them may fail. A negative number means that they have no quorum. */
function describe(servers, voters) {
    const running = voters.map(id => find(servers, id)).filter(server => !server || isAvailable(server));
    return {voters: voters.join(' '), quorum: `${quorum(voters)} of ${voters.length}`, mayFail: running.length - quorum(voters)};
}

export const withRole = (line, isObserver) =>
    line.replace(/(:(participant|observer))?(;.*)?$/, (all, role, name, client = '') => `:${isObserver ? 'observer' : 'participant'}${client}`);

/** Reads "4=host:2888:3888". Returns {id, line}, or null. */
export function parseLine(text) {
    const parts = text.trim().match(/^(?:server\.)?(\d+)=([^\s,]+:\d+:\d+(?::participant|:observer)?(?:;[^\s,]+)?)$/);
    return parts && {id: Number(parts[1]), line: parts[2]};
}

export const isObserver = line => line.includes(':observer');

/** Returns {before, after, warning, refusal} for a server that joins and the number of one that leaves. Each may be null. */
export function preview(servers, joining, leaving) {
    const now = servers.filter(isVoter).map(server => server.id);
    const next = now.filter(id => id !== leaving && id !== joining?.id)
        .concat(joining && !isObserver(joining.line) ? [joining.id] : [])
        .sort((a, b) => a - b);
    const after = describe(servers, next);
    const silent = next.map(id => find(servers, id)).filter(server => server && !isAvailable(server))
        .map(server => `${server.id} is ${server.is_connected ? `unavailable (${stateOf(server)})` : stateOf(server)}`).join(', ');
    const effect = after.mayFail < 0 ? 'there would be NO quorum after this change.' : 'after this change NO further server may fail.';
    return {
        before: describe(servers, now),
        after,
        warning: silent && after.mayFail <= 0 ? `${silent}: ${effect}` : null,
        refusal: refusal(servers, joining, leaving, after),
    };
}

function refusal(servers, joining, leaving, after) {
    const known = joining && find(servers, joining.id);
    if (known?.line && joining.id !== leaving && peerAddress(known.line) !== peerAddress(joining.line)) {
        return `Server ${known.id} is a member already, at ${known.line}. Choose another number, or replace it.`;
    }
    if (joining && !isObserver(joining.line) && !known?.is_connected) {
        return `Server ${joining.id} is not connected. Start it. Its zoo.cfg must list itself and the servers of the ensemble.`;
    }
    return after.mayFail < 0 ? 'No quorum of the new voters is connected and votes. Start the missing servers first.' : null;
}
