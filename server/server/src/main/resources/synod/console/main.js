// Starts the console.
import {h, render} from './core/view.js';
import {begin} from './core/login.js';
import {Console} from './ui/shell.js';

begin();
render(h(Console), document.getElementById('console'));
