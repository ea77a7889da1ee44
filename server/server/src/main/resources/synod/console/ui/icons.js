// Line icons on a grid of 24 by 24. Text always accompanies them.
import {h} from '../core/view.js';

const circle = (x, y, r) => `M${x - r} ${y}a${r} ${r} 0 1 0 ${2 * r} 0a${r} ${r} 0 1 0 ${-2 * r} 0`;
const RING = circle(12, 12, 9);

const PATHS = {
    now: 'M3 12h4l3-7 4 14 3-7h4',
    members: `${circle(12, 6, 2.5)}${circle(5.5, 18, 2.5)}${circle(18.5, 18, 2.5)}M10.7 8.4l-4 7.2M13.3 8.4l4 7.2M8 18h8`,
    traffic: 'M5 20v-7M10 20V5M15 20v-10M20 20v-4',
    data: 'M4 4h8v4H4zM7 8v10h6M7 12.5h6M13 10.5h7v4h-7zM13 16.5h7v4h-7z',
    history: 'M4 12a8 8 0 1 0 2.5-5.8L4 8.5M4 4v4.5h4.5M12 8v4.5l3 1.5',
    sessions: `${circle(12, 8, 3.5)}M5 20a7 6 0 0 1 14 0`,
    locks: 'M5.5 11h13v9h-13zM8 11V8a4 4 0 0 1 8 0v3',
    mirrors: 'M9 9h11v11H9zM5.5 15H4V4h11v1.5',
    storage: 'M4 5h16v6H4zM4 13h16v6H4zM7.5 8h.1M7.5 16h.1',
    events: 'M6 21V4h12l-2.5 4 2.5 4H6',
    settings: `M4 7h3M12 7h8M4 17h8M17 17h3${circle(9.5, 7, 2.5)}${circle(14.5, 17, 2.5)}`,
    learn: 'M12 7c-2-2-5-2-8-2v13c3 0 6 0 8 2 2-2 5-2 8-2V5c-3 0-6 0-8 2v13',
    ok: `${RING}M8 12.5l2.7 2.7L16 9.5`,
    info: `${RING}M12 11v5M12 8h.01`,
    warning: 'M12 4 3 20h18zM12 10v4.5M12 17h.01',
    critical: 'M8.5 3h7L21 8.5v7L15.5 21h-7L3 15.5v-7zM9 9l6 6M15 9l-6 6',
    search: `${circle(11, 11, 6)}M15.5 15.5 20 20`,
    menu: 'M4 7h16M4 12h16M4 17h16',
    theme: `${RING}M12 3v18M12 8l6-3M12 13l8.5-4M12 18l9-4.5`,
    keys: 'M3 7h18v11H3zM7 11h.1M11 11h.1M15 11h2M8 14.5h8',
    leave: 'M10 4H5v16h5M10 12h10M16 8l4 4-4 4',
    chevron: 'M10 7l5 5-5 5',
    arrow: 'M4 12h16M15 7l5 5-5 5',
};

export const Icon = ({name}) => h('svg.icon', {viewBox: '0 0 24 24', 'aria-hidden': 'true'}, h('path', {d: PATHS[name] ?? PATHS.info}));
