import { html } from '../../components/html.js';
import { keyLink, muted } from '../../components/labels.js';
import { utf8 } from '../../text/bytes.js';
import { hex, showNumber } from '../../text/format.js';

/** Number of keys listed for a single lease. */
export const ownKeysMax = 1_000;

/**
 * Lists the keys of a lease, beginning with those that contain the text of the filter.
 * @type {(lease: import('./read.js').ShownLease, max: number, text?: string)
 *   => import('../../components/html.js').Content}
 */
export function showKeys({ ID: id, keys = [], hasHiddenKeys }, max, text = '') {
  if (hasHiddenKeys) {
    return muted('It has keys that you may not read.');
  }

  const names = keys.map(key => atob(key)).sort();
  const groups = Map.groupBy(names, key => (utf8(key) ?? key).toLowerCase().includes(text.toLowerCase()));
  const first = [true, false].flatMap(isMatch => groups.get(isMatch) ?? []).slice(0, max);
  const count = `and ${showNumber(keys.length - max)} more`;
  const rest = max < ownKeysMax ? html`<a href="#/leases?id=${hex(id)}">${count}</a>` : count;
  return [first.map(key => html`<div>${keyLink(key)}</div>`), keys.length > max && rest];
}
