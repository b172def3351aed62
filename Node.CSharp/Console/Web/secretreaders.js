// Shows the origin and the readers of the current version of a secret.

import { call } from './api.js';
import { fromText, label } from './bytes.js';
import { explain } from './change.js';
import { fill, make } from './dom.js';

/**
 * @typedef {{ user?: string, principal?: string }} Reader
 * @typedef {{ created?: string, author?: Reader, rotate_by?: string, readers?: Reader[], doubt?: string }} Secret
 */

/**
 * @param {Element} element
 * @param {string} key
 * @param {AbortSignal} signal
 */
export async function showReaders(element, key, signal) {
  try {
    const { secrets = [] } = await call('/v3/secrets/list', { key: btoa(key) }, signal);
    fill(element, secrets.map(describe));
  } catch (error) {
    fill(element, make('p', { class: 'muted' }, `The readers are not available. ${explain(error)}`));
  }
}

/** @param {Secret} secret */
function describe({ created, author, rotate_by: rotateBy, readers, doubt }) {
  return [
    make('dl', { class: 'facts readers' },
      author && fact('Created', `${new Date(Number(created)).toLocaleString()} by ${nameOf(author)}`),
      rotateBy && fact('Rotate by', new Date(Number(rotateBy)).toLocaleDateString()),
      readers && fact('Seen by', readers.map(nameOf).join(', '))),
    doubt && make('p', { class: 'muted' }, `Others may have seen it: ${doubt}.`),
  ];
}

/**
 * @param {string} name
 * @param {string} text
 */
function fact(name, text) {
  return make('div', null, make('dt', null, name), make('dd', null, text));
}

/** @param {Reader} reader */
function nameOf({ user = '(anyone)', principal }) {
  return label(fromText(principal ? `${user} (${principal})` : user));
}
