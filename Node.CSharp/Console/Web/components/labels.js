// Small parts that name keys, users and permissions.

import { after, fromText, pieces, toParameter } from '../text/bytes.js';
import { html } from './html.js';

/** @import { Author, ListedChange, Permission } from '../api/types.js' */
/** @import { Content } from './html.js' */

/**
 * Shows bytes, with escaped parts highlighted. The element keeps their text direction from affecting other text.
 * @type {(bytes: string, keepsLines?: boolean) => Content}
 */
export function labelled(bytes, keepsLines = false) {
  const parts = pieces(bytes, keepsLines);
  return html`
    <bdi>${parts.map(({ text, isEscaped }) => (isEscaped ? html`<span class="odd">${text}</span>` : text))}</bdi>`;
}

/** @type {(text: string) => Content} */
export const labelledText = text => labelled(fromText(text));

/** @type {(content: Content, look?: string) => Content} */
export const badge = (content, look = '') => html`<span class="badge ${look}">${content}</span>`;

/** @type {(content: Content) => Content} */
export const muted = content => html`<span class="muted">${content}</span>`;

/**
 * Returns the address of a page with one key or prefix.
 * @type {(page: string, name: string, bytes: string) => string}
 */
export function addressOf(page, name, bytes) {
  return bytes === '' ? `#/${page}` : `#/${page}?${new URLSearchParams([toParameter(name, bytes)])}`;
}

/** @type {(key: string) => Content} */
export const keyLink = key => html`<a href=${addressOf('keys', 'key', key)}>${labelled(key)}</a>`;

/**
 * Leaving this tab would end its login, which needs a quorum to renew.
 * @type {(url: string, text: string) => Content}
 */
export function memberLink(url, text) {
  return html`<a href=${url} target="_blank" rel="noopener" title="Opens in a new tab">${text}</a>`;
}

/** @type {(name: string, content: Content, isNamed?: boolean) => Content} */
export function fact(name, content, isNamed = true) {
  return html`<div><dt class=${!isNamed && 'unseen'}>${name}</dt><dd>${content}</dd></div>`;
}

/** Says who has made a change, and why. @param {Author} author */
export function showAuthor({ user, principal, comment }) {
  const name = user && labelledText(principal ? `${user} (${principal})` : user);
  return [name, user && comment && ': ', comment && labelledText(comment)];
}

/** @param {ListedChange} change */
export function showChangeTime({ time }) {
  return time === 0 ? 'unknown time' : new Date(time).toLocaleString();
}

/** Says when a change was made, by whom, and why. @param {ListedChange} change */
export function showRecord(change) {
  return [muted(showChangeTime(change)), ' ', showAuthor(change)];
}

/** Describes the keys of a permission. @param {Permission} range */
export function showRange({ key = '', range_end: rangeEnd = '' }) {
  const [start, end] = [atob(key), atob(rangeEnd)];
  if (end === '') {
    return labelled(start);
  }

  if (end === after(start)) {
    return ['all keys that begin with ', labelled(start)];
  }

  if (end !== '\0') {
    return ['from ', labelled(start), ' up to ', labelled(end)];
  }

  return start === '\0' ? 'all keys' : ['all keys from ', labelled(start)];
}
