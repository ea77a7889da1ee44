// Keyboard shortcuts. The help lists this table, so it shows exactly the keys that work.
import {useLayoutEffect, useRef} from './view.js';

const OFF = 'synod.noLetterKeys';
const PREFIX_MILLIS = 2_000;
const groups = new Set();
let prefixAt = -Infinity;

export const hasLetterKeys = () => localStorage.getItem(OFF) == null;
export const setLetterKeys = isOn => isOn ? localStorage.removeItem(OFF) : localStorage.setItem(OFF, 'true');

const isLetterKey = binding => /^(g )?.$/.test(binding.keys);

/** Returns the bindings that work now. */
export const bindings = () => [...groups]
    .flatMap(group => group.current)
    .filter(binding => binding && (hasLetterKeys() || !isLetterKey(binding)));

/**
 * Binds keys while the component exists. A binding is {keys, text, run, within}. keys is 'e', 'g n', 'Ctrl+S' or the name
 * of a key. within is an optional selector of the element that must have the focus.
 */
export function useKeys(list) {
    const group = useRef();
    group.current = list;
    useLayoutEffect(() => {
        groups.add(group);
        return () => groups.delete(group);
    }, []);
}

addEventListener('keydown', event => {
    if (event.altKey || event.isComposing || !event.key || document.querySelector('dialog[open]')) {
        return;
    }
    const hasControl = event.ctrlKey || event.metaKey;
    const isTyping = event.target.matches?.('textarea, select, input:not([type=checkbox], [type=radio], [type=file])');
    const prefix = event.timeStamp - prefixAt < PREFIX_MILLIS ? 'g ' : '';
    const keys = hasControl ? `Ctrl+${event.key.toUpperCase()}` : prefix + event.key;
    prefixAt = keys === 'g' && !isTyping ? event.timeStamp : -Infinity;
    const found = bindings().find(binding => binding.keys === keys
        && !(isTyping && isLetterKey(binding))
        && (!binding.within || event.target.closest?.(binding.within)));
    if (found) {
        event.preventDefault();
        found.run();
    }
});
