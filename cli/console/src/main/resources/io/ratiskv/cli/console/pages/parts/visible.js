// Replaces invisible characters (control characters, direction marks, unusual spaces) with visible markers.

const CONTROLS =
    'NUL SOH STX ETX EOT ENQ ACK BEL BS TAB LF VT FF CR SO SI DLE DC1 DC2 DC3 DC4 NAK SYN ETB CAN EM SUB ESC FS GS RS US'.split(' ');

const NAMES = {
    0x0020: 'SP',
    0x007f: 'DEL',
    0x00a0: 'NBSP',
    0x00ad: 'SHY',
    0x061c: 'ALM',
    0x180e: 'MVS',
    0x200b: 'ZWSP',
    0x200c: 'ZWNJ',
    0x200d: 'ZWJ',
    0x200e: 'LRM',
    0x200f: 'RLM',
    0x2028: 'LSEP',
    0x2029: 'PSEP',
    0x202a: 'LRE',
    0x202b: 'RLE',
    0x202c: 'PDF',
    0x202d: 'LRO',
    0x202e: 'RLO',
    0x2060: 'WJ',
    0x2066: 'LRI',
    0x2067: 'RLI',
    0x2068: 'FSI',
    0x2069: 'PDI',
    0xfeff: 'BOM',
};

// Format and control characters, separators other than the space, and unassigned code points.
const HIDDEN = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Co}\p{Cn}\p{Cs}]|(?! )\p{Zs}|[\u115f\u1160\u3164\uffa0]/gu;
// In a name, a space is recognizable only if it stands alone between two other characters.
const HIDDEN_IN_NAME = new RegExp(`${HIDDEN.source}|(?<![^ ]) | (?![^ ])`, 'gu');
// A joiner between two emoji combines them and hides nothing.
const JOINS_PICTURES = /(?<=\p{Extended_Pictographic}[\ufe0f\u{1f3fb}-\u{1f3ff}]?)\u200d(?=\p{Extended_Pictographic})/uy;

/** Name and code of an invisible character, such as {label: 'RLO', code: 'U+202E', times: 1}. */
function markOf(character) {
    const point = character.codePointAt(0);
    const code = `U+${point.toString(16).toUpperCase().padStart(4, '0')}`;
    return {label: CONTROLS[point] ?? NAMES[point] ?? code, code, times: 1};
}

/**
 * Splits a text into strings to show as they are and marks {label, code, times}; a repeated character is one mark.
 *
 * @param {boolean} lines line feeds and tabs stay, for texts of several lines
 * @param {boolean} prose all spaces stay, for sentences
 */
export function pieces(text, lines = false, prose = lines) {
    const found = [];
    let shown = 0;
    for (const hit of text.matchAll(prose ? HIDDEN : HIDDEN_IN_NAME)) {
        JOINS_PICTURES.lastIndex = hit.index;
        if ((lines && (hit[0] === '\n' || hit[0] === '\t')) || JOINS_PICTURES.test(text)) {
            continue;
        }
        if (hit.index > shown) {
            found.push(text.slice(shown, hit.index));
        }
        const mark = markOf(hit[0]);
        const last = found.at(-1);
        if (last?.code === mark.code) {
            last.times++;
        } else {
            found.push(mark);
        }
        shown = hit.index + hit[0].length;
    }
    if (shown < text.length) {
        found.push(text.slice(shown));
    }
    return found;
}

/** Returns the same as plain text, for places that cannot contain elements. */
export function plainly(text) {
    return pieces(text, false, true)
        .map(piece => (typeof piece === 'string' ? piece : `[${piece.label}]`.repeat(piece.times)))
        .join('');
}
