// Shows the changes between two revisions, and both values of a key.

import { call } from './api.js';
import { after, label, labelled } from './bytes.js';
import { explain } from './change.js';
import { showChanges } from './diff.js';
import { fill, make, showListedSize } from './dom.js';
import { readKey } from './keychange.js';
import { showValue } from './value.js';

/** Lists the keys with a prefix that differ. onpick(key) is called for the selected key. */
export async function showDifferences(element, prefix, from, to, onpick, signal) {
  const list = make('ol', { class: 'differences' });
  const said = make('p', { class: 'muted', role: 'status' }, 'Reading …');
  const more = make('button', { type: 'button', onclick: read }, 'Show more');
  const seen = new Set();
  let next = 0;
  let nextChange = 0;
  fill(element, said, list);
  await read();

  async function read() {
    more.remove();
    try {
      do {
        const answer = await call('/console/api/changes', { key: btoa(prefix || '\0'), rangeEnd: btoa(after(prefix)), from, to, next, nextChange }, signal);
        ({ next, nextChange } = answer);
        list.append(...answer.changes.filter(({ key }) => !seen.has(key) && seen.add(key)).map(change =>
          make('li', null, make('button', { type: 'button', class: 'plain', onclick: () => onpick(atob(change.key)) }, drawDifference(change)))));
      } while (next && list.childElementCount === 0);
      const count = list.childElementCount;
      fill(said, (['No key differs', '1 key differs'][count] ?? `${count.toLocaleString('en')} keys differ`)
        + (prefix === '' ? '' : ` in “${label(prefix)}”`)
        + `${next ? ' up to here, and there are more changes.' : '.'}`);
      if (next) {
        element.append(more);
      }
    } catch (error) {
      if (!signal.aborted) {
        fill(said, explain(error));
      }
    }
  }
}

/** Describes a key with its states before and after a change. A missing state is undefined. */
export function drawDifference({ key, before, after: now }) {
  const [kind, look] = before === undefined ? ['added', 'good'] : now === undefined ? ['deleted', 'bad'] : ['changed', ''];
  return [
    make('span', { class: `badge ${look}` }, kind),
    make('span', { class: 'name' }, labelled(atob(key))),
    make('span', { class: 'muted' }, [before, now].filter(row => row).map(showListedSize).join(' → ')),
  ];
}

/** Shows a key at two revisions. */
export function showBoth(element, key, from, to, signal) {
  return showStates(element, key, [from, to].map(revision => [`Revision ${revision}`, revision, 'The key did not exist.']), signal);
}

/** Shows a key of a preview as it is now, and with the value that it gets back from a revision. */
export function showEffect(element, { key, isDeleted }, previewed, revision, signal) {
  return showStates(element, atob(key), [
    ['Now', previewed.revision, 'The key does not exist.'],
    ['Afterwards', isDeleted ? null : revision, 'The key will not exist.'],
  ], signal);
}

/** Each of the two states is [heading, revision, text for a missing key]. With the revision null, the key is missing. */
async function showStates(element, key, states, signal) {
  const rows = await Promise.all(states.map(([, revision]) => revision && readKey(key, revision, signal)));
  fill(element,
    make('h2', { class: 'key' }, labelled(key)),
    !rows.includes(null) && showChanges(rows[0].value, rows[1].value),
    states.map(([heading, , missing], at) => make('section', null,
      make('h3', null, heading),
      rows[at] === null ? make('p', { class: 'muted' }, missing) : showValue(rows[at].value, signal))));
  // Screen readers list regions by their names.
  element.querySelectorAll('section').forEach((section, at) =>
    section.querySelector('.value')?.setAttribute('aria-label', `Value (${states[at][0]})`));
}
