// What the page of keys shows. The address stores it, for bookmarks and reloads.

import { fromParameter, fromText, toParameter } from '../../text/bytes.js';

/**
 * @typedef {object} View
 * @property {string} prefix the tree has only the keys that begin with it
 * @property {string} search
 * @property {boolean} inValues
 * @property {string} separator
 * @property {string | null} key the selected key
 * @property {string} folder the selected folder if no key is selected, and the folder of a comparison
 * @property {number} revision 0 for the latest
 * @property {number | null} since the other revision of a comparison
 */

/**
 * What the parts of the page share.
 * @typedef {object} Browser
 * @property {View} view
 * @property {import('../../api/rights.js').Rights} rights
 * @property {(changes: Partial<View>) => void} change
 * @property {(name: string, isFolder: boolean) => void} pick selects a row of the tree or of a comparison
 * @property {(name: string, isFolder: boolean) => void} open selects a name, and also shows it in the tree
 * @property {() => void} showResult returns to the present after a change
 * @property {number} results counts those returns
 */

/** @type {(parameters: URLSearchParams) => View} */
export function readView(parameters) {
  const prefix = fromParameter(parameters, 'prefix') ?? '';
  return {
    prefix,
    search: parameters.get('search') ?? '',
    inValues: parameters.has('values'),
    separator: parameters.get('separator') ?? '/',
    key: fromParameter(parameters, 'key'),
    folder: fromParameter(parameters, 'folder') ?? prefix,
    revision: Number(parameters.get('revision') ?? 0),
    since: parameters.has('since') ? Number(parameters.get('since')) : null,
  };
}

/** The back button returns to the last view that was new. @type {(view: View, isNew: boolean) => void} */
export function remember({ prefix, search, inValues, separator, key, folder, revision, since }, isNew) {
  const pairs = [
    prefix !== '' && toParameter('prefix', prefix),
    search !== '' && ['search', search],
    inValues && ['values', '1'],
    separator !== '/' && ['separator', separator],
    key !== null && toParameter('key', key),
    folder !== prefix && toParameter('folder', folder),
    revision !== 0 && ['revision', `${revision}`],
    since !== null && ['since', `${since}`],
  ];
  const state = new URLSearchParams(pairs.filter(pair => pair !== false));
  const address = state.size > 0 ? `#/keys?${state}` : '#/keys';
  if (address !== location.hash) {
    history[isNew ? 'pushState' : 'replaceState'](null, '', address);
  }
}

/** Splits a name after each separator. @type {(name: string, view: View) => string[]} */
export function partsOf(name, view) {
  const end = fromText(view.separator);
  const parts = end === '' ? [name] : name.split(end);
  return parts.map((part, at) => (at < parts.length - 1 ? part + end : part)).filter(part => part !== '');
}
