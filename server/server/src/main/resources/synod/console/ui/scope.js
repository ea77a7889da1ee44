// The choice between the whole ensemble and the server that is selected at the top.
import {h} from '../core/view.js';
import {live} from '../core/live.js';
import {adjust} from '../core/route.js';
import {Choice} from './parts.js';

/** Returns {id, isWhole, choice}. A list covers all servers, unless its address names a member or asks for one server. */
export function useScope({member, scope}) {
    const id = live.use(state => state.now?.server.id);
    const hasOthers = live.use(state => state.now?.ensemble?.ids.length > 1);
    const isWhole = hasOthers && !member && scope !== 'server';
    const onChange = next => adjust({scope: next, after: null, ...!next && {member: null}});
    const choice = hasOthers && h(Choice, {label: 'Servers', options: [['', 'All servers'], ['server', `Server ${id}`]], value: isWhole ? '' : 'server', onChange});
    return {id, isWhole, choice};
}

/** Names the servers that a list covers. */
export const placeOf = ({id, isWhole}, answer) =>
    !isWhole ? `on server ${id}` : answer.data?.missing?.length ? 'on the servers that answer' : 'on all servers';
