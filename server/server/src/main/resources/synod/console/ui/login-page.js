// The page for people who are not logged in.
import {h, useState} from '../core/view.js';
import {logIn} from '../core/login.js';
import {useAction} from '../core/requests.js';
import {Failure, Field, Notice} from './parts.js';

export const Brand = () => h('span.brand', h('img', {src: document.querySelector('link[rel=icon]').href, alt: ''}), 'Synod');

export function LoginPage({reason}) {
    const [given, setGiven] = useState({token: '', user: '', password: ''});
    const action = useAction();
    const bind = name => ({name, value: given[name], onChange: value => setGiven(last => ({...last, [name]: value}))});
    const submit = event => {
        event.preventDefault();
        action.run(async () => {
            if (!given.token && !given.user) {
                throw new Error('Enter a token, or a user and a password.');
            }
            await logIn(given).catch(error => {
                throw error.status === 401 ? new Error('Invalid credentials. Check them, or run synod login.') : error;
            });
        });
    };
    return h('main.login', h('form.card.stack', {onSubmit: submit},
        h(Brand),
        h('h1', 'Log in'),
        reason && h(Notice, {level: 'warning', role: 'alert'}, reason),
        h('p', 'Run this command on the server, and open the link that it prints:'),
        h('pre.command', `synod login --data-dir DIR --admin ${location.protocol === 'https:' ? location.origin : location.host}`),
        h(Field, {label: 'Or enter a token', type: 'password', hint: 'From synod token issue. It gives you a role.', ...bind('token')}),
        !isSecureContext && h(Notice, {level: 'warning'}, 'This connection is not encrypted. Others on the network can read your token.'),
        // The server refuses a password without TLS, but then the network has already seen it.
        isSecureContext && h('fieldset.stack',
            h('legend', 'ZooKeeper identity (optional)'),
            h(Field, {label: 'User', autocomplete: 'username', ...bind('user')}),
            h(Field, {
                label: 'Password', type: 'password', autocomplete: 'current-password', ...bind('password'),
                hint: 'Digest credentials for ACLs. The super user needs no token.',
            })),
        h(Failure, {error: action.error}),
        h('button.primary', {'aria-disabled': action.isBusy}, 'Log in')));
}
