// The bytes of a znode, and their forms for people. Null stands for a znode without data.
const JSON_TOKEN = /"(?:[^"\\]|\\.)*"|[{}[\],:]|[^\s{}[\],:"]+/g;
const CONTROL = /[\u0000-\u0008\u000b\u000c\u000e-\u001f\u007f]/;
const MAX_UNPACKED_BYTES = 16 << 20;
const MAX_INDENT = 32;
const HEX_ROW_BYTES = 16;

export const encode = text => new TextEncoder().encode(text);
export const fromBase64 = text => Uint8Array.from(atob(text), letter => letter.charCodeAt(0));

/** Returns the bytes of a value in an answer of the server. */
export const bytesOf = ({data, encoding}) => data == null ? null : encoding === 'base64' ? fromBase64(data) : encode(data);

/** Returns the text, or null if the bytes are not UTF-8 or have control characters. */
export function textOf(bytes) {
    try {
        const text = new TextDecoder('utf-8', {fatal: true, ignoreBOM: true}).decode(bytes);
        return CONTROL.test(text) ? null : text;
    } catch {
        return null;
    }
}

/** Returns null for JSON, and otherwise the error of the parser. */
export function jsonProblem(text) {
    try {
        JSON.parse(text);
        return null;
    } catch (error) {
        return error.message;
    }
}

export const isJson = text => text != null && /^\s*[{[]/.test(text) && jsonProblem(text) == null;

/** Indents JSON. It works on the text, because JSON.parse would round long numbers and drop repeated keys. */
export function indented(text) {
    const tokens = text.match(JSON_TOKEN);
    let depth = 0;
    const newLine = () => '\n' + '  '.repeat(Math.min(depth, MAX_INDENT));
    const opens = token => token === '{' || token === '[';
    const closes = token => token === '}' || token === ']';
    return tokens.map((token, i) => {
        depth += opens(token) ? 1 : closes(token) ? -1 : 0;
        if (opens(token)) {
            return closes(tokens[i + 1]) ? token : token + newLine();
        }
        if (closes(token)) {
            return opens(tokens[i - 1]) ? token : newLine() + token;
        }
        return token === ',' ? token + newLine() : token === ':' ? ': ' : token;
    }).join('');
}

const hexOf = bytes => Array.from(bytes, byte => byte.toString(16).padStart(2, '0')).join(' ');
const rowsOf = (bytes, size) => Array.from({length: Math.ceil(bytes.length / size)}, (_, i) => bytes.subarray(i * size, (i + 1) * size));

export const toHex = bytes => rowsOf(bytes, HEX_ROW_BYTES).map(hexOf).join('\n');

export function fromHex(text) {
    const digits = text.replace(/\s/g, '');
    if (digits.length % 2 !== 0 || /[^0-9a-f]/i.test(digits)) {
        throw new Error('Write each byte as two hexadecimal digits, for example 1f 8b.');
    }
    return Uint8Array.from(digits.match(/../g) ?? [], pair => parseInt(pair, 16));
}

/** Returns rows with the offset, the bytes and their ASCII letters. */
export const hexDump = (bytes, rowBytes) => rowsOf(bytes, rowBytes).map((row, i) => [
    (i * rowBytes).toString(16).padStart(5, '0'),
    hexOf(row).padEnd(rowBytes * 3 - 1),
    String.fromCharCode(...row.map(byte => byte >= 32 && byte < 127 ? byte : 46)),
].join('  ')).join('\n');

export const isGzip = bytes => bytes[0] === 0x1f && bytes[1] === 0x8b;

/** Unpacks gzip. It has a limit, because a small value can unpack to gigabytes. */
export async function unpacked(bytes) {
    const reader = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip')).getReader();
    const read = () => reader.read().catch(() => Promise.reject(new Error('The value starts like gzip, but is damaged.')));
    const pieces = [];
    let length = 0;
    for (let piece = await read(); !piece.done; piece = await read()) {
        pieces.push(piece.value);
        length += piece.value.length;
        if (length > MAX_UNPACKED_BYTES) {
            await reader.cancel();
            throw new Error('The value unpacks to more than 16 MiB. Download it to read it.');
        }
    }
    return new Uint8Array(await new Blob(pieces).arrayBuffer());
}

/** Returns the class of a serialised Java object, or null. The stream starts with ac ed 00 05, an object and its class. */
export function javaClass(bytes) {
    const isObject = ['ac ed 00 05 73 72', 'ac ed 00 05 75 72', 'ac ed 00 05 7e 72'].includes(hexOf(bytes.subarray(0, 6)));
    return isObject ? textOf(bytes.subarray(8, 8 + bytes[6] * 256 + bytes[7])) : null;
}
