// Lists the keys that differ between two revisions.

import { query } from '../../api/calls.js';
import { useData } from '../../api/use-data.js';
import { showBoth, showChangedKey } from '../../components/differences.js';
import { html } from '../../components/html.js';
import { loaded } from '../../components/loaded.js';
import { useState } from '../../lib/preact.hooks.js';
import { label, scope } from '../../text/bytes.js';
import { showNumber } from '../../text/format.js';

/** @import { ChangedKey } from '../../api/types.js' */

/**
 * "pages" counts the parts that the user has asked for.
 * @typedef {{ to: number, pages: number, keys: Map<string, ChangedKey>, next?: number,
 *   nextChange: number }} Differences
 */

/** @type {(key: string, one: number, other: number) => import('../../components/html.js').Content} */
export const showKeyComparison = (key, one, other) => showBoth(key, Math.min(one, other), Math.max(one, other));

/**
 * A comparison with now follows the newest revision.
 * @param {{ browser: import('./view.js').Browser, newest: number }} props
 */
export function Comparison({ browser: { view, rights, pick }, newest }) {
  const { folder, revision, since } = view;
  const [from, to] = [since ?? 0, revision || newest].sort((a, b) => a - b);
  const [pages, setPages] = useState(1);
  const data = useData(
    /** @type {import('../../api/use-data.js').Read<Differences>} */
    (({ signal }, previous) => readDifferences({ folder, from, to, pages }, previous, signal)),
    [folder, since, revision],
    { refreshOn: [to, pages] },
  );
  const place = folder === '' ? '' : ` in “${label(folder)}”`;
  const states = {
    isPart: true,
    isEmpty: (/** @type {Differences} */ { keys }) => keys.size === 0,
    empty: `No key differs${place}.`,
    unreadable: !rights.readsAll(folder) && `No key differs${place} that you may read.`,
  };
  /** @param {ChangedKey} changed */
  const item = changed => html`
    <li key=${changed.key}><button class="plain"
      onClick=${() => pick(atob(changed.key), false)}>${showChangedKey(changed)}</button></li>`;
  const content = loaded(
    data,
    states,
    ({ keys, next }) => html`
    <p class="muted" role="status">
      ${keys.size === 1 ? '1 key differs' : `${showNumber(keys.size)} keys differ`}${place}
      ${next ? ' up to here, and there are more changes.' : '.'}
    </p>
    <ol class="differences">${[...keys.values()].map(item)}</ol>
    ${Boolean(next) && html`<button onClick=${() => setPages(pages + 1)}>Show more</button>`}`,
  );
  return html`<div class="compared">${content}</div>`;
}

/**
 * Continues the previous result, unless the later revision has changed.
 * @type {(wanted: { folder: string, from: number, to: number, pages: number }, previous: Differences | undefined,
 *   signal: AbortSignal) => Promise<Differences>}
 */
async function readDifferences({ folder, from, to, pages }, previous, signal) {
  /** @type {Differences} */
  const found =
    previous?.to === to
      ? { ...previous, keys: new Map(previous.keys) }
      : { to, pages: 0, keys: new Map(), next: 0, nextChange: 0 };
  while (found.pages === 0 || (found.next && (found.pages < pages || found.keys.size === 0))) {
    const request = { ...scope(folder), from, to, next: found.next, nextChange: found.nextChange };
    const { changes, next, nextChange } = await query('/console/api/changes', request, signal);
    for (const changed of changes.filter(({ key }) => !found.keys.has(key))) {
      found.keys.set(changed.key, changed);
    }

    Object.assign(found, { next, nextChange, pages: found.keys.size === 0 ? 1 : found.pages + 1 });
  }

  return found;
}
