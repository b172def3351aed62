// Shows a value as text, JSON, hexadecimal bytes or an image. Its content is never interpreted as HTML.

import { labelled, toArray, utf8, withoutOdd } from './bytes.js';
import { copyButton, fill, make, showBytes } from './dom.js';
import { highlightYaml, looksLikeYaml } from './yaml.js';

/** Number of bytes shown initially; a button shows the rest. */
const shownMax = 100_000;

/** Longer JSON is not highlighted, because that would slow down the page. */
const colouredMax = 200_000;

/** The first bytes of each image format. SVG is excluded, because it can contain scripts. */
const pictures = [
  ['image/png', /^\x89PNG\r\n\x1a\n/],
  ['image/jpeg', /^\xff\xd8\xff/],
  ['image/gif', /^GIF8[79]a/],
  ['image/webp', /^RIFF[^]{4}WEBP/],
  ['image/avif', /^[^]{4}ftypavif/],
  ['image/bmp', /^BM[^]{4}\0\0\0\0/],
];

const forms = {
  Picture: { suits: bytes => pictureType(bytes) !== undefined, show: showPicture },
  JSON: { suits: isJson, show: showJson },
  YAML: { suits: isYaml, show: (bytes, signal, isWhole) => preformatted(highlightYaml(utf8(cut(bytes, isWhole)).replaceAll('\r\n', '\n'))) },
  Text: { suits: bytes => utf8(bytes) !== null, show: (bytes, signal, isWhole) => preformatted(labelled(cut(bytes, isWhole).replaceAll('\r\n', '\n'), true)) },
  Hex: { suits: () => true, show: (bytes, signal, isWhole) => preformatted(hexadecimal(cut(bytes, isWhole))) },
};

/** The last selected format, which is used for other values if it suits them. */
let picked = null;

/** Whether the value of a key is the reference to a secret. */
export function isSecret(value) {
  return /^kv-secret:(?!0{32})[0-9a-f]{32}$/.test(value);
}

/** The size of a reference says nothing about its secret. */
export function showSize(value) {
  return isSecret(value) ? 'secret' : showBytes(value.length);
}

/** Shows the value of a key. The facts, if any, share a line with the offered formats. */
export function showValue(value, signal, facts = null) {
  if (!isSecret(value)) {
    return showContent(value, signal, facts);
  }

  return make('div', null,
    facts && make('div', { class: 'about' }, facts),
    make('p', { class: 'muted' }, 'This is a secret. Only its current version can be revealed.'));
}

/** Shows bytes in the most suitable format, and offers the others. */
export function showContent(bytes, signal, facts = null) {
  const suitable = Object.keys(forms).filter(name => forms[name].suits(bytes));
  const content = make('div', { class: 'value', tabindex: 0, role: 'region', 'aria-label': 'Value' });
  const buttons = suitable.map(name => make('button', {
    type: 'button', class: 'choice', onclick: () => {
      picked = name;
      show(name, false);
    },
  }, name));
  show(suitable.includes(picked) ? picked : suitable[0], false);
  return make('div', null,
    make('div', { class: 'about' }, facts,
      make('div', { class: 'formats', role: 'group', 'aria-label': 'Show the value as' }, buttons),
      copyButton('Copy the value', () => utf8(bytes) ?? hexadecimal(bytes))),
    content);

  function show(name, isWhole) {
    buttons.forEach((button, at) => button.setAttribute('aria-pressed', suitable[at] === name));
    fill(content,
      bytes === '' ? make('p', { class: 'muted' }, 'The value is empty.') : forms[name].show(bytes, signal, isWhole),
      !isWhole && bytes.length > shownMax && name !== 'Picture'
        && make('button', { type: 'button', onclick: () => show(name, true) }, `Show all ${bytes.length.toLocaleString('en')} bytes`));
  }
}

/** Downloads bytes as a file. */
export function save(content, name = 'value.bin') {
  const url = URL.createObjectURL(content instanceof Blob ? content : new Blob([toArray(content)]));
  make('a', { href: url, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(url), 60_000);
}

function cut(bytes, isWhole) {
  // Do not cut a character in two.
  return isWhole || bytes.length <= shownMax ? bytes : bytes.slice(0, shownMax).replace(/[\xc0-\xff][\x80-\xbf]*$/, '');
}

function preformatted(...content) {
  return make('pre', null, content);
}

function pictureType(bytes) {
  return pictures.find(([, start]) => start.test(bytes.slice(0, 16)))?.[0];
}

function showPicture(bytes, signal) {
  const url = URL.createObjectURL(new Blob([toArray(bytes)], { type: pictureType(bytes) }));
  signal.addEventListener('abort', () => URL.revokeObjectURL(url), { once: true });
  return make('img', { src: url, alt: 'The value as an image' });
}

function isJson(bytes) {
  return /^\s*[[{]/.test(bytes) && jsonError(utf8(bytes) ?? '') === null;
}

/** Long texts are not highlighted, because that would slow down the page. */
function isYaml(bytes) {
  return bytes.length <= colouredMax && !isJson(bytes) && looksLikeYaml(utf8(bytes) ?? '');
}

/** Explains why a text is not valid JSON; null if it is. */
export function jsonError(text) {
  try {
    JSON.parse(text);
    return null;
  } catch (error) {
    return error.message;
  }
}

/** The last formatted texts. While a user edits a large value, the old one is needed again and again. */
const formatted = new Map();

/** Formats a JSON object or array; null if the text is none. */
export function formatJson(text) {
  const known = formatted.get(text);
  if (known !== undefined) {
    formatted.delete(text);
    formatted.set(text, known);
  } else {
    formatted.set(text, /^\s*[[{]/.test(text) && jsonError(text) === null
      ? layOut(text).map(({ space, part }) => space + part).join('')
      : null);
    if (formatted.size > 3) {
      formatted.delete(formatted.keys().next().value);
    }
  }

  return formatted.get(text);
}

/** Splits JSON into strings, literals and punctuation. Numbers keep their original notation. */
const token = /"(?:[^"\\]|\\.)*"|[^\s"{}[\],:]+|[{}[\],:]/g;

/** Returns the parts of JSON with the space before each. Stops after a number of characters. */
function layOut(text, lengthMax = Infinity) {
  const parts = [];
  const tokens = text.match(token);
  let indent = 0;
  let length = 0;
  for (let at = 0; at < tokens.length && length < lengthMax; at++) {
    const [previous, part] = [tokens[at - 1] ?? '', tokens[at]];
    const isEnd = part === '}' || part === ']';
    const isFirst = previous === '{' || previous === '[';
    indent -= isEnd ? 1 : 0;
    const space = isEnd !== isFirst || previous === ',' ? (at === 0 ? '' : `\n${'  '.repeat(indent)}`) : previous === ':' ? ' ' : '';
    indent += part === '{' || part === '[' ? 1 : 0;
    length += space.length + part.length;
    parts.push({ space, part, isName: tokens[at + 1] === ':' });
  }

  return parts;
}

function showJson(bytes, signal, isWhole) {
  const text = utf8(bytes);
  const isColoured = text.length <= colouredMax;
  const parts = [''];
  for (const { space, part, isName } of layOut(text, isWhole ? Infinity : shownMax)) {
    const shown = withoutOdd(part);
    const kind = part[0] === '"' ? (isName ? 'name' : 'string') : /[{}[\],:]/.test(part) ? null : 'literal';
    parts[parts.length - 1] += space;
    if (isColoured && kind) {
      parts.push(make('span', { class: kind }, shown), '');
    } else {
      parts[parts.length - 1] += shown;
    }
  }

  return preformatted(make('bdi', null, parts));
}

/** Formats lines of 16 bytes: offset, hexadecimal values, characters. */
function hexadecimal(bytes) {
  const lines = [];
  for (let at = 0; at < bytes.length; at += 16) {
    const line = bytes.slice(at, at + 16);
    const numbers = Array.from(line, byte => byte.charCodeAt(0).toString(16).padStart(2, '0')).join(' ');
    lines.push(`${at.toString(16).padStart(6, '0')}  ${numbers.padEnd(48)} ${line.replace(/[^\x20-\x7e]/g, '·')}`);
  }

  return lines.join('\n');
}
