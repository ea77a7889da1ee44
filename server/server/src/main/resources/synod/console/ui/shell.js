// The frame around the pages: navigation, search, and the state of the server.
import {h, useEffect, useErrorBoundary, useRef, useState} from '../core/view.js';
import {login} from '../core/api.js';
import {span} from '../core/format.js';
import {useKeys} from '../core/keys.js';
import {live} from '../core/live.js';
import {logOut} from '../core/login.js';
import {others} from '../core/others.js';
import {useAction} from '../core/requests.js';
import {adjust, go, href, route} from '../core/route.js';
import {verdict} from '../core/verdict.js';
import {PAGES} from '../pages/all.js';
import {Toast} from './dialog.js';
import {Icon} from './icons.js';
import {KeyHelp} from './key-help.js';
import {Brand, LoginPage} from './login-page.js';
import {Empty, Failure, HAS_SITE, Notice, SiteLink} from './parts.js';
import {switchTheme, ThemeSwitch} from './theme-switch.js';

const useVerdict = () => verdict(live.use(), route.use().query.member, others.use());

function Navigation({current, isOpen, onHelp}) {
    const caller = live.use(state => state.caller);
    const leaving = useAction();
    return h('nav.side', {id: 'navigation', class: isOpen && 'open', 'aria-label': 'Pages'},
        h('ul', PAGES.map(page => h('li', h('a', {href: href(page.name), 'aria-current': page === current ? 'page' : null},
            h(Icon, {name: page.name}), page.title)))),
        h('div.side-end',
            HAS_SITE
                ? h(SiteLink, {page: ''}, h(Icon, {name: 'learn'}), 'Playground and manual')
                : h('p.muted', 'This build has no playground and no manual. A checkout builds them in its first minutes, unless SYNOD_PLAYGROUND=no is set.'),
            h('button', {onClick: onHelp}, h(Icon, {name: 'keys'}), 'Shortcuts'),
            h(ThemeSwitch),
            h('button', {onClick: () => leaving.run(logOut)}, h(Icon, {name: 'leave'}), 'Log out'),
            h(Failure, {error: leaving.error}),
            caller && h('p.muted', 'Logged in as ', h('b', caller.name), caller.role && ` (${caller.role})`)));
}

function Search() {
    const input = useRef();
    useKeys([
        {keys: '/', text: 'Search, or go to a path', run: () => input.current.select()},
        {keys: 'Escape', text: 'Leave the search', within: '.search', run: () => document.querySelector('main').focus()},
    ]);
    const submit = event => {
        event.preventDefault();
        const text = input.current.value.trim();
        go('data', text.startsWith('/') ? {path: text.replace(/(.)\/+$/, '$1'), typed: text} : {find: text});
        document.querySelector('main').focus();
    };
    return h('form.search', {role: 'search', onSubmit: submit},
        h(Icon, {name: 'search'}),
        h('input', {ref: input, spellcheck: false, 'aria-label': 'Search names and data, or enter a path', placeholder: 'Search or /path'}));
}

function MemberChoice({member}) {
    const {now, own} = live.use();
    // The list stays while the chosen member does not answer.
    const ids = useRef([]);
    ids.current = now?.ensemble?.ids ?? ids.current;
    const others = [...new Set([...ids.current.map(String), member])].filter(id => id && id !== String(own));
    return others.length > 0 && h('select', {'aria-label': 'Server to show', value: member ?? '', onChange: event => adjust({member: event.target.value})},
        h('option', {value: ''}, own == null ? 'This server' : `Server ${own}`),
        others.map(id => h('option', {value: id}, `Server ${id}`)));
}

/** Shows the age of the live figures. It is no live region, so screen readers do not repeat it. */
function Age() {
    const {receivedAt, failure} = live.use();
    const [, tick] = useState();
    useEffect(() => {
        const timer = setInterval(() => tick({}), 1_000);
        return () => clearInterval(timer);
    }, []);
    const age = Date.now() - receivedAt;
    return receivedAt && (failure || age > 3_000 ? h('span.age.old', `${span(age)} old`) : h('span.age', 'Live'));
}

const isLoopback = host => /^(localhost|127\.[\d.]+|\[::1])$/.test(host);

/** Leads to the same page at the other servers. */
function OtherConsoles() {
    const consoles = live.use(state => state.consoles);
    const {page, query} = route.use();
    const link = ({id, url}) => {
        const target = new URL(href(page, {...query, member: null}), url);
        // Such members share the machine of this server, whatever the browser calls it.
        target.hostname = isLoopback(target.hostname) ? location.hostname : target.hostname;
        return h('a.button', {href: target.href}, `Server ${id}`);
    };
    return consoles.length > 0 && h('p.tools', 'Open another console, which needs its own login:', consoles.map(link));
}

/** Says in words what is wrong. The first page also says it if all is well. */
function Verdict({isLarge}) {
    const found = useVerdict();
    const level = found?.level ?? 'ok';
    useEffect(() => {
        document.querySelector('main').classList.toggle('is-stale', Boolean(found?.isStale));
    });
    return h('div.verdict', {role: 'status', class: isLarge && 'large'},
        found && (isLarge || level !== 'ok') && h(Notice, {level}, h('strong', found.title), ' ', h('span', found.text),
            found.isStale && h(OtherConsoles)));
}

/** A server of another release may lack fields that a page needs. Then only this page fails, and it says so. */
function Guarded({page, query}) {
    const [error] = useErrorBoundary();
    const hasState = live.use(state => state.now != null);
    const isFailing = live.use(state => state.failure != null);
    if (error) {
        return h(Notice, {level: 'warning', role: 'alert'},
            `This page cannot show the answer of the server, which runs release ${live.value.now?.server?.release ?? 'unknown'}. `,
            `Open the console of that server, or reload this page after an upgrade. (${error.message})`);
    }
    if (!hasState && !page.worksAlone) {
        return !isFailing && h('p.empty', {'data-loading': true}, 'Loading…');
    }
    return [
        query.member && !page.showsMember && h(Notice, `This page shows the server that serves the console, not server ${query.member}.`),
        h(page.view, {query}),
    ];
}

function Frame() {
    const {page: name, query} = route.use();
    const page = PAGES.find(each => each.name === name);
    const [isMenuOpen, setMenuOpen] = useState(false);
    const [hasHelp, setHelp] = useState(false);
    const main = useRef();
    useKeys([
        {keys: '?', text: 'List the shortcuts', run: () => setHelp(true)},
        {keys: 't', text: 'Switch the theme', run: switchTheme},
        ...PAGES.map(each => ({keys: `g ${each.key}`, text: `Go to ${each.title}`, run: () => go(each.name)})),
    ]);
    useEffect(() => {
        document.title = `${page?.title ?? 'Not found'} · Synod`;
        setMenuOpen(false);
        scrollTo(0, 0);
        if (!main.current.contains(document.activeElement)) {
            main.current.focus({preventScroll: true});
        }
    }, [name]);
    return h('div.frame',
        h('header.top',
            h('button.skip', {onClick: () => main.current.focus()}, 'Skip to the page'),
            h(Brand),
            h(Search),
            h(Age),
            h(MemberChoice, {member: query.member}),
            h('button.menu', {'aria-expanded': isMenuOpen, 'aria-controls': 'navigation', onClick: () => setMenuOpen(!isMenuOpen)},
                h(Icon, {name: 'menu'}), 'Menu')),
        h(Navigation, {current: page, isOpen: isMenuOpen, onHelp: () => setHelp(true)}),
        h('main', {ref: main, tabIndex: -1, 'data-page': name},
            h('div.title', h('h1', page?.title ?? 'Not found'), page && h('p.muted', page.purpose)),
            h(Verdict, {isLarge: name === 'now'}),
            h('div.page.stack', page
                ? h(Guarded, {key: `${name} ${query.member}`, page, query})
                : h(Empty, 'The console has no page with this address. ', h('a', {href: href('now')}, 'Go to the first page.'))),
            h(Toast)),
        hasHelp && h(KeyHelp, {onClose: () => setHelp(false)}));
}

export function Console() {
    const {phase, reason} = login.use();
    return phase === 'in' ? h(Frame) : phase === 'out' && h(LoginPage, {reason});
}
