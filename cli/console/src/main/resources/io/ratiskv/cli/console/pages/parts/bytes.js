// Converts keys and values between bytes, text and hexadecimal digits.

const STRICT = new TextDecoder('utf-8', {fatal: true, ignoreBOM: true});

/** The text of these bytes, or null if they are not UTF-8. */
export function asText(bytes) {
    try {
        return STRICT.decode(bytes);
    } catch {
        return null;
    }
}

/** Decodes bytes from an API response: {text} or {base64}. */
export const toBytes = ({text, base64}) => (text === undefined ? fromBase64(base64) : new TextEncoder().encode(text));

export function toAnswer(bytes) {
    const text = asText(bytes);
    return text === null ? {base64: toBase64(bytes)} : {text};
}

/** Null equals only null. */
export const areEqual = (a, b) => (a && b ? a.length === b.length && a.every((byte, i) => byte === b[i]) : a === b);

export function fromBase64(text) {
    return Uint8Array.from(atob(text), character => character.charCodeAt(0));
}

export function toBase64(bytes) {
    let binary = '';
    for (let at = 0; at < bytes.length; at += 8192) {
        binary += String.fromCharCode(...bytes.subarray(at, at + 8192));
    }
    return btoa(binary);
}

const digits = byte => byte.toString(16).padStart(2, '0');

export const toHex = bytes => Array.from(bytes, digits).join(' ');

/** Bytes from digits with any spaces between them, or null. */
export function fromHex(text) {
    const clean = text.replace(/\s/g, '');
    return /^([0-9a-f]{2})*$/i.test(clean)
        ? Uint8Array.from({length: clean.length / 2}, (_, i) => parseInt(clean.slice(2 * i, 2 * i + 2), 16))
        : null;
}

/** Lines as hexdump -C has them: offset, sixteen bytes, and those that are ASCII. */
export function hexLines(bytes) {
    const lines = [];
    for (let at = 0; at < bytes.length; at += 16) {
        const row = bytes.subarray(at, at + 16);
        const ascii = Array.from(row, byte => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '.')).join('');
        lines.push(`${at.toString(16).padStart(8, '0')}  ${toHex(row).padEnd(47)}  ${ascii}`);
    }
    return lines;
}

/** Indented JSON, or null if the text is not a JSON object or array. */
export function asJson(text) {
    if (text === null || !/^\s*[[{]/.test(text)) {
        return null;
    }
    try {
        JSON.parse(text);
    } catch {
        return null;
    }
    return indent(text);
}

/** Changes only whitespace. JSON.parse would lose digits of long numbers, and duplicate names. */
function indent(text) {
    let out = '';
    let depth = 0;
    let before = '';
    const line = () => `\n${'  '.repeat(depth)}`;
    for (const [token] of text.matchAll(/"(?:[^"\\]|\\.)*"|[[\]{}:,]|[^\s"[\]{}:,]+/g)) {
        if (token === '{' || token === '[') {
            depth++;
            out += token + line();
        } else if (token === '}' || token === ']') {
            depth--;
            out = before === '{' || before === '[' ? out.trimEnd() + token : out + line() + token;
        } else if (token === ',') {
            out += token + line();
        } else {
            out += token === ':' ? ': ' : token;
        }
        before = token;
    }
    return out;
}
