// The servers of the ensemble, and changes of them.
import {h, useState} from '../core/view.js';
import {capital, count, moment, NONE} from '../core/format.js';
import {live} from '../core/live.js';
import {useRole} from '../core/roles.js';
import {Badge, Card, Figures, Notice, Table} from '../ui/parts.js';
import {BalanceDialog} from './client-actions.js';
import {ChangeDialog, TransferDialog} from './member-change.js';
import {stateOf} from './member-rules.js';

const AWAITED = {catch_up: 'a new voter to catch up.', completion: 'the new voters to store it: do not stop servers that have left.'};

/** With ZAB there is no list of members, so this builds one from the summary of the ensemble. */
export const serversOf = ({members, ensemble, server}) => members?.servers ?? ensemble.ids.map(id => ({
    id, role: 'voter', is_connected: !ensemble.silentVoters.includes(id), is_leader: id === server.leader, is_voting: true,
}));

export function MemberState({server}) {
    if (live.use(state => state.failure != null)) {
        return h(Badge, 'unknown');
    }
    const isAlone = live.value.now.server.leader == null && stateOf(server) === 'follower';
    const state = isAlone ? 'looking' : stateOf(server);
    const isFailed = !server.is_connected || ['unreachable', 'cannot write', 'out of space'].includes(state);
    const isWaiting = isAlone || state === 'recovering' || server.is_in_sync === false;
    const level = isFailed ? 'critical' : server.role === 'none' ? 'info' : isWaiting ? 'warning' : 'ok';
    return h(Badge, {level}, state);
}

function Actions({server, onChoose}) {
    const {isAdmin} = useRole();
    const isVoter = server.role === 'voter';
    const verbs = [isVoter && !server.is_leader && server.is_connected && 'lead', ...isAdmin ? [isVoter ? 'demote' : 'promote', 'replace', 'remove'] : []];
    return server.line && h('div.tools', verbs.filter(Boolean).map(verb => h('button.small',
        {key: verb, 'aria-label': `${capital(verb)}: server ${server.id}`, onClick: () => onChoose({verb, server})}, capital(verb))));
}

export function MembersPage({query}) {
    const {now, failure, receivedAt} = live.use();
    const {members, ensemble, server: shown} = now;
    const [change, setChange] = useState(null);
    const [isBalancing, setBalancing] = useState(false);
    const {isOperator, isAdmin} = useRole();
    const servers = serversOf(now);
    const mayChange = members != null && !query.member && !failure;
    const releases = new Set(servers.map(server => server.release).filter(Boolean));
    const columns = [
        ['Server', server => h('b', `Server ${server.id}`), 'main'],
        ['Role', server => server.role],
        ['State', server => h(MemberState, {server})],
        ['Lag', server => failure ? NONE : count(server.is_leader ? 0 : server.behind), 'number'],
        ['Release', server => server.release ?? NONE],
        ['Address', server => h('span.mono', server.line?.replace(/:(participant|observer)/, '') ?? NONE)],
        isOperator && mayChange && ['Actions', server => h(Actions, {server, onChoose: setChange}), 'wide'],
    ];
    const tools = [
        isAdmin && !failure && ensemble.ids.length > 1 && h('button', {onClick: () => setBalancing(true)}, 'Balance clients'),
        isAdmin && mayChange && h('button', {onClick: () => setChange({verb: 'add'})}, 'Add a server'),
    ];
    return [
        h(Figures, {
            rows: [
                ['Leader', failure ? 'Unknown' : shown.leader == null ? 'None' : `Server ${shown.leader}`],
                ['Voters', count(ensemble.voters)],
                ['Failures tolerated', failure || ensemble.mayFail == null ? NONE : count(Math.max(0, ensemble.mayFail))],
                ['Protocol', shown.protocol === 'zab' ? 'ZAB' : 'Multi-Paxos'],
            ],
        }),
        members?.change_waits_for && h(Notice, {level: 'warning'}, `A change has been open for ${members.change_seconds} s. It waits for `,
            AWAITED[members.change_waits_for] ?? 'the decision of the present voters.'),
        releases.size > 1 && h(Notice, 'The servers run different releases. Finish the upgrade with synod upgrade.'),
        servers.filter(server => server.has_new_file).map(server => h(Notice, {level: 'warning'},
            `The zoo.cfg of server ${server.id} lists other servers. The members change when all voters have been restarted with the same list.`,
            h('pre.command', server.file.join('\n')))),
        h(Card, {title: `Servers, as server ${shown.id} ${failure ? `saw them at ${moment(receivedAt)}` : 'sees them'}`, tools},
            h(Table, {columns, rows: servers, keyOf: server => server.id}),
            h('p.muted', members == null ? 'This ensemble uses ZAB: change its servers with reconfig.'
                : query.member ? 'To change the members, select the server that serves this console.'
                : 'Membership changes need the admin role, and leadership transfers the operator role. Neither needs a restart.')),
        change && members && h(change.verb === 'lead' ? TransferDialog : ChangeDialog, {...change, members, onClose: () => setChange(null)}),
        isBalancing && h(BalanceDialog, {ids: ensemble.ids, onClose: () => setBalancing(false)}),
    ];
}
