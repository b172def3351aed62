// Highlights YAML, and checks it on the node, which has a parser for it.

import { call } from './api.js';
import { fromText, labelled } from './bytes.js';
import { make } from './dom.js';

/** Longer texts are not checked. */
const lengthMax = 1_000_000;

/** A line with a key, or with an item of a list: indentation and dashes, key, colon, rest. */
const entry = /^(\s*(?:- +)*)((?:"(?:[^"\\]|\\.)*"|'[^']*'|[^\s#"'[{&*!|>%@`-][^#]*?|-[^\s#][^#]*?))(:)(?=\s|$)(.*)$/;

/** The start of a text whose lines follow. */
const block = /(^|[:\s-])[|>][+-]?\d?\s*(#.*)?$/;

/** Whether a text is probably YAML, and not just a sentence with a colon. */
export function looksLikeYaml(text) {
  const lines = text.slice(0, 10_000).split(/\r?\n/).filter(line => /^\s*[^#\s]/.test(line));
  return /^---(\s|$)/.test(text) || (lines.length > 1 && lines.every(line => /^\s/.test(line) || /^(- |-$|\.\.\.|---)/.test(line) || entry.test(line)));
}

/** Returns { line, problem } for the first error. Returns null for long texts. */
export function checkYaml(text, signal) {
  return text.length > lengthMax ? null : call('/console/api/yaml', { text }, signal);
}

/** Creates the elements of a text. Their content is exactly the text. */
export function highlightYaml(text) {
  /** The indentation of the line that started a text of several lines; null outside of one. */
  let inside = null;
  return text.split('\n').flatMap((line, at) => {
    const end = at === 0 ? '' : '\n';
    const indent = line.search(/\S/);
    if (inside !== null && (indent < 0 || indent > inside)) {
      return [end, shown('string', line)];
    }

    const [, start, key, colon, rest] = entry.exec(line) ?? [null, /^\s*(?:- +)*/.exec(line)[0], '', '', null];
    inside = block.test(line) ? indent : null;
    return [end, start, shown('name', key), colon, ...scalar(rest ?? line.slice(start.length))];
  });
}

function scalar(text) {
  const [, space, value, comment = ''] = /^(\s*)(.*?)((?:(?<=\s)|^)#.*)?$/.exec(text);
  const kind = /^(-?[\d.][\d.eE+_-]*|true|false|null|~)\s*$/i.test(value) ? 'literal' : /^(---|\.\.\.|[[{}\],|>&*!].*)?\s*$/.test(value) ? null : 'string';
  return [space, shown(kind, value), shown('muted', comment)];
}

function shown(kind, text) {
  return text !== '' && make('span', { class: kind }, labelled(fromText(text), true));
}
