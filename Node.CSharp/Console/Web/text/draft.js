// A value while it is edited, as text or as hexadecimal bytes. Text fields convert all line endings to \n, and hide the
// mark at the start of some Windows files, so a draft remembers both.

import { fromText, utf8 } from './bytes.js';

/**
 * @typedef {object} Draft
 * @property {'Text' | 'Hex'} form
 * @property {string} text
 * @property {{ text: string, bytes: string }} original the bytes stay exact while the text is unchanged
 * @property {string} lineEnd
 * @property {string} mark
 * @property {string} note tells the user about the line endings and the mark
 */

const byteOrderMark = '\ufeff';

/** @type {Record<string, string>} */
const systems = { '\r\n': 'Windows', '\n': 'Unix', '\r': 'old Mac' };

/** Text fields cannot show these characters. */
const hidden = /[\0-\x08\x0b\x0c\x0e-\x1f\x7f-\x9f]/;

/** Shows bytes as text if that is possible. @param {string} bytes */
export function draftOf(bytes) {
  return asText(bytes) ?? asHex(bytes);
}

/** Returns null if the bytes are not text. @type {(bytes: string) => Draft | null} */
export function asText(bytes) {
  const decoded = utf8(bytes);
  if (decoded === null || hidden.test(decoded)) {
    return null;
  }

  const ends = new Set(decoded.match(/\r\n|\r|\n/g));
  const lineEnd = Object.keys(systems).find(end => ends.has(end)) ?? '\n';
  const mark = decoded.startsWith(byteOrderMark) ? byteOrderMark : '';
  const text = decoded.slice(mark.length).replace(/\r\n?/g, '\n');
  const notes = [
    ends.size > 1 && `Mixed line endings: a change converts all to ${systems[lineEnd]}`,
    ends.size === 1 && lineEnd !== '\n' && `${systems[lineEnd]} line endings`,
    mark && 'byte order mark',
  ];
  return { form: 'Text', text, original: { text, bytes }, lineEnd, mark, note: notes.filter(Boolean).join(', ') };
}

/** @type {(bytes: string) => Draft} */
export function asHex(bytes) {
  const text = Array.from(bytes, byte => byte.charCodeAt(0).toString(16).padStart(2, '0')).join(' ');
  return { form: 'Hex', text, original: { text, bytes }, lineEnd: '\n', mark: '', note: '' };
}

/** Returns null if the hexadecimal digits are invalid. @param {Draft} draft */
export function bytesOf({ form, text, original, lineEnd, mark }) {
  if (text === original.text) {
    return original.bytes;
  }

  if (form === 'Text') {
    return fromText(mark + text.replaceAll('\n', lineEnd));
  }

  const digits = text.replace(/\s/g, '');
  const isValid = digits.length % 2 === 0 && !/[^0-9a-f]/i.test(digits);
  return isValid ? digits.replace(/../g, pair => String.fromCharCode(Number.parseInt(pair, 16))) : null;
}
