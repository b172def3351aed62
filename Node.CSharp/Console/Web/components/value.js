// Shows a value as text, JSON, YAML, hexadecimal bytes or an image. Its content is never interpreted as HTML.

import { isSecret } from '../api/keys.js';
import { useLayoutEffect, useMemo, useState } from '../lib/preact.hooks.js';
import { fromText, toArray, utf8, withoutOdd } from '../text/bytes.js';
import { showBytes, showNumber } from '../text/format.js';
import { isJson, layOut } from '../text/json.js';
import { highlightYaml, looksLikeYaml } from '../text/yaml.js';
import { CopyButton } from './copy.js';
import { html } from './html.js';
import { labelled } from './labels.js';

/** @import { Content } from './html.js' */

/** Number of bytes shown initially; a button shows the rest. */
const shownMax = 100_000;

/** Longer texts are not highlighted, because that would slow down the page. */
const coloredMax = 200_000;

/** The first bytes of each image format. SVG is excluded, because it can contain scripts. */
const pictures = Object.entries({
  'image/png': /^\x89PNG\r\n\x1a\n/,
  'image/jpeg': /^\xff\xd8\xff/,
  'image/gif': /^GIF8[79]a/,
  'image/webp': /^RIFF.{4}WEBP/s,
  'image/avif': /^.{4}ftypavif/s,
  'image/bmp': /^BM.{4}\0\0\0\0/s,
});

/** @type {Record<string, (bytes: string, isWhole: boolean) => Content>} */
const forms = {
  Picture: bytes => html`<${Picture} bytes=${bytes} />`,
  JSON: (bytes, isWhole) => html`<pre><bdi>${showJson(utf8(bytes) ?? '', isWhole)}</bdi></pre>`,
  YAML: (bytes, isWhole) => html`<pre>${showYaml(utf8(cut(bytes, isWhole).replaceAll('\r\n', '\n')) ?? '')}</pre>`,
  Text: (bytes, isWhole) => html`<pre>${labelled(cut(bytes, isWhole).replaceAll('\r\n', '\n'), true)}</pre>`,
  Hex: (bytes, isWhole) => html`<pre>${hexadecimal(cut(bytes, isWhole))}</pre>`,
};

/** The last selected format, which is used for other values if it suits them. */
let lastPicked = '';

/** The size of a reference says nothing about its secret. @param {string} value */
export function showSize(value) {
  return isSecret(value) ? 'secret' : showBytes(value.length);
}

/**
 * Shows the value of a key. The facts share a line with the formats.
 * @param {{ bytes: string, facts?: Content, label?: string }} props
 */
export function Value(props) {
  if (!isSecret(props.bytes)) {
    return html`<${Bytes} ...${props} />`;
  }

  return html`
    <div>
      ${props.facts && html`<div class="about">${props.facts}</div>`}
      <p class="muted">This is a secret. Only its current version can be revealed.</p>
    </div>`;
}

/**
 * Shows bytes in the most suitable format, and offers the others.
 * @param {{ bytes: string, facts?: Content, label?: string }} props
 */
export function Bytes({ bytes, facts, label = 'Value' }) {
  const [{ picked, isWhole }, setChoice] = useState({ picked: lastPicked, isWhole: false });
  const suitable = useMemo(() => suitableForms(bytes), [bytes]);
  const form = suitable.includes(picked) ? picked : suitable[0];
  const content = useMemo(() => forms[form](bytes, isWhole), [form, bytes, isWhole]);
  /** @param {string} name */
  const pick = name => {
    lastPicked = name;
    setChoice({ picked: name, isWhole: false });
  };
  const choices = suitable.map(
    name =>
      html`<button type="button" class="choice" aria-pressed=${name === form}
        onClick=${() => pick(name)}>${name}</button>`,
  );
  const isCut = !isWhole && bytes.length > shownMax && form !== 'Picture';
  return html`
    <div>
      <div class="about">
        ${facts}
        <div class="formats" role="group" aria-label="Show the value as">${choices}</div>
        <${CopyButton} label="Copy the value" text=${() => utf8(bytes) ?? hexadecimal(bytes)} />
      </div>
      <div class="value" tabindex="0" role="region" aria-label=${label}>
        ${bytes === '' ? html`<p class="muted">The value is empty.</p>` : content}
        ${
          isCut &&
          html`
          <button type="button" onClick=${() => setChoice({ picked: form, isWhole: true })}>
            Show all ${showNumber(bytes.length)} bytes
          </button>`
        }
      </div>
    </div>`;
}

/** @param {string} bytes */
function suitableForms(bytes) {
  const text = utf8(bytes);
  const hasJson = isJson(text ?? '');
  const suits = {
    Picture: pictureType(bytes) !== undefined,
    JSON: hasJson,
    YAML: bytes.length <= coloredMax && !hasJson && looksLikeYaml(text ?? ''),
    Text: text !== null,
    Hex: true,
  };
  return Object.entries(suits).flatMap(([name, isSuitable]) => (isSuitable ? [name] : []));
}

/** @type {(bytes: string, isWhole: boolean) => string} */
function cut(bytes, isWhole) {
  // Do not cut a character in two.
  return isWhole || bytes.length <= shownMax ? bytes : bytes.slice(0, shownMax).replace(/[\xc0-\xff][\x80-\xbf]*$/, '');
}

/** @param {string} bytes */
function pictureType(bytes) {
  return pictures.find(([, start]) => start.test(bytes.slice(0, 16)))?.[0];
}

/** @param {{ bytes: string }} props */
function Picture({ bytes }) {
  const url = useMemo(() => URL.createObjectURL(new Blob([toArray(bytes)], { type: pictureType(bytes) })), [bytes]);
  useLayoutEffect(() => () => URL.revokeObjectURL(url), [url]);
  return html`<img src=${url} alt="The value as an image" />`;
}

/** @type {(text: string, isWhole: boolean) => Content} */
function showJson(text, isWhole) {
  /** @type {Content[]} */
  const parts = [];
  let plain = '';
  for (const { space, part, isName } of layOut(text, isWhole ? Number.POSITIVE_INFINITY : shownMax)) {
    plain += space;
    if (text.length > coloredMax || /^[{}[\],:]/.test(part)) {
      plain += withoutOdd(part);
    } else {
      const valueKind = part[0] === '"' ? 'string' : 'literal';
      parts.push(plain, html`<span class=${isName ? 'name' : valueKind}>${withoutOdd(part)}</span>`);
      plain = '';
    }
  }

  return [...parts, plain];
}

/** @param {string} yaml */
function showYaml(yaml) {
  const pieces = highlightYaml(yaml).filter(({ text }) => text !== '');
  return pieces.map(({ text, kind }) =>
    kind ? html`<span class=${kind}>${labelled(fromText(text), true)}</span>` : text,
  );
}

/** Formats lines of 16 bytes: offset, hexadecimal values, characters. @param {string} bytes */
function hexadecimal(bytes) {
  const lines = [];
  for (let at = 0; at < bytes.length; at += 16) {
    const line = bytes.slice(at, at + 16);
    const numbers = Array.from(line, byte => byte.charCodeAt(0).toString(16).padStart(2, '0')).join(' ');
    lines.push(`${at.toString(16).padStart(6, '0')}  ${numbers.padEnd(48)} ${line.replace(/[^\x20-\x7e]/g, '·')}`);
  }

  return lines.join('\n');
}
