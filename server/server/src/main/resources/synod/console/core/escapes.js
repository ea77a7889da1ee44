// Characters that a reader cannot see, or that reorder the text around them.

/** Control and format characters, except line ends, tabs, and the joiners that some scripts and emoji need. */
const UNSEEN = /((?:(?![\t\n\u200c\u200d]|\r\n)[\p{Cc}\p{Cf}\u2028\u2029])+)/u;
const ESCAPE = /\\u([0-9a-f]{4})/gi;

const codesOf = text => text.split('').map(unit => `\\u${unit.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`).join('');

export const hasUnseen = text => UNSEEN.test(text);

/** Divides a text. The parts with an odd index are escapes. */
export const escapedParts = text => text.split(UNSEEN).map((part, i) => i % 2 === 0 ? part : codesOf(part));

export const escaped = text => escapedParts(text).join('');

/** Returns a text that fromEditable turns into the original. So it also escapes a backslash that begins like an escape. */
export const toEditable = text => escaped(text.replace(ESCAPE, '\\u005Cu$1'));

export const fromEditable = text => text.replace(ESCAPE, (_, code) => String.fromCharCode(parseInt(code, 16)));
