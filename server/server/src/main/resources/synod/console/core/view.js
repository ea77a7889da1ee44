// The only module that imports Preact.
import {h as element} from '../lib/preact.module.js';
import {useLayoutEffect, useState} from '../lib/hooks.module.js';
import {escaped, escapedParts, hasUnseen} from './escapes.js';

export {render} from '../lib/preact.module.js';
export {useEffect, useErrorBoundary, useId, useLayoutEffect, useMemo, useRef, useState} from '../lib/hooks.module.js';

const SHOWN_PROPERTIES = ['title', 'placeholder', 'aria-label', 'data-label'];
const MAX_MARKED_PARTS = 1_000;

/** Replaces control and direction characters by escapes. A mark tells them from the same letters in the text. */
function visible(child) {
    if (Array.isArray(child)) {
        return child.map(visible);
    }
    if (typeof child !== 'string' || !hasUnseen(child)) {
        return child;
    }
    const parts = escapedParts(child);
    return parts.length > MAX_MARKED_PARTS
        ? parts.join('')
        : parts.map((part, i) => i % 2 === 0 ? part : element('span', {class: 'escape'}, part));
}

/**
 * Creates an element: h('p.note.wide', {id: 'a'}, 'text'). The properties are optional.
 * Children are always text or elements. The console never parses HTML, so data cannot become code.
 */
export function h(type, ...rest) {
    const properties = rest[0]?.constructor === Object ? {...rest.shift()} : {};
    if (typeof type !== 'string') {
        return element(type, properties, ...rest);
    }
    const [tag, ...classes] = type.split('.');
    const names = [...classes, properties.class].filter(Boolean).join(' ');
    SHOWN_PROPERTIES.filter(name => typeof properties[name] === 'string').forEach(name => properties[name] = escaped(properties[name]));
    return element(tag, {...properties, class: names || undefined}, ...rest.map(visible));
}

/** Creates state that several components share. use() returns it, and renders the component again after a change. */
export function store(initial) {
    const listeners = new Set();
    const shared = {
        value: initial,
        set(changes) {
            shared.value = {...shared.value, ...changes};
            [...listeners].forEach(listener => listener());
        },
        listen(listener) {
            listeners.add(listener);
            return () => listeners.delete(listener);
        },
        /** With a selector, only a change of the selected part renders the component again. */
        use(select = all => all) {
            const [, update] = useState(() => select(shared.value));
            useLayoutEffect(() => shared.listen(() => update(() => select(shared.value))), []);
            return select(shared.value);
        },
    };
    return shared;
}
