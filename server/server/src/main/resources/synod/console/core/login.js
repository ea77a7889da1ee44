// Begins and ends the login. The server keeps the credentials; the page keeps none.
import {call, forgetKey, hasKey, login} from './api.js';
import {adjust, route} from './route.js';

/** A header holds only single bytes, so text is sent as UTF-8. */
const header = text => String.fromCharCode(...new TextEncoder().encode(text));

async function logInWith(headers) {
    await call('POST', 'api/v1/login', {headers});
    login.set({phase: 'in', reason: null});
}

/** Logs in with a token, with a ZooKeeper identity, or with both. */
export function logIn({token, user, password}) {
    const identity = user && header(`digest ${user}:${password}`);
    const bearer = token && header(`Bearer ${token.trim().replace(/^bearer[: ]/i, '')}`);
    return logInWith({'Synod-Authorization': bearer || identity, ...(bearer && identity && {'Synod-Login': identity})});
}

export async function logOut() {
    await call('POST', 'api/v1/logout');
    forgetKey();
    // A new page holds none of the data that this person has read.
    location.reload();
}

async function useLink() {
    const {page, query} = route.value;
    if (page !== 'login' || !query.code) {
        return false;
    }
    login.set({phase: 'opening'});
    adjust({code: null});
    location.replace('#/now');
    try {
        await logInWith({'Synod-Authorization': `Link ${query.code}`});
    } catch (error) {
        const reason = error.status === 401 ? 'This link was used already, or is older than 15 minutes.' : error.message;
        login.set({phase: hasKey() ? 'in' : 'out', reason});
    }
    return true;
}

/** Continues an earlier login, or uses the link of bin/synod login. */
export async function begin() {
    addEventListener('hashchange', useLink);
    if (!await useLink()) {
        login.set({phase: hasKey() ? 'in' : 'out'});
    }
}
