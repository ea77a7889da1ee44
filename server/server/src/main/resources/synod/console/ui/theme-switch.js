// The theme follows the system, unless the person has chosen the other one.
import {h, store} from '../core/view.js';
import {Icon} from './icons.js';

const KEY = 'synod.theme';
const isDark = matchMedia('(prefers-color-scheme: dark)');
const ofSystem = () => isDark.matches ? 'dark' : 'light';

export const theme = store({name: document.documentElement.dataset.theme});

function apply() {
    const name = document.documentElement.dataset.theme = localStorage.getItem(KEY) ?? ofSystem();
    theme.set({name});
}

isDark.addEventListener('change', apply);

export function switchTheme() {
    const next = theme.value.name === 'dark' ? 'light' : 'dark';
    if (next === ofSystem()) {
        localStorage.removeItem(KEY);
    } else {
        localStorage.setItem(KEY, next);
    }
    apply();
}

export const ThemeSwitch = () =>
    h('button', {onClick: switchTheme}, h(Icon, {name: 'theme'}), theme.use().name === 'dark' ? 'Light theme' : 'Dark theme');
