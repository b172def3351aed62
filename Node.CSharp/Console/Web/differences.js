// Shows the changes between two revisions, and both values of a key.

import { call } from './api.js';
import { after, labelled } from './bytes.js';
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
        list.append(...answer.changes.filter(({ key }) => !seen.has(key) && seen.add(key)).map(drawChange));
      } while (next && list.childElementCount === 0);
      const count = list.childElementCount;
      fill(said, (['No key differs', '1 key differs'][count] ?? `${count.toLocaleString('en')} keys differ`)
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

  function drawChange({ key, before, after: now }) {
    const [kind, look] = before === undefined ? ['added', 'good'] : now === undefined ? ['deleted', 'bad'] : ['changed', ''];
    return make('li', null, make('button', { type: 'button', class: 'plain', onclick: () => onpick(atob(key)) },
      make('span', { class: `badge ${look}` }, kind),
      make('span', { class: 'name' }, labelled(atob(key))),
      make('span', { class: 'muted' }, [before, now].filter(row => row).map(showListedSize).join(' → '))));
  }
}

/** Shows a key at two revisions. */
export async function showBoth(element, key, from, to, signal) {
  const rows = await Promise.all([from, to].map(revision => readKey(key, revision, signal)));
  fill(element, make('h2', { class: 'key' }, labelled(key)), !rows.includes(null) && showChanges(rows[0].value, rows[1].value), rows.map((row, at) => make('section', null,
    make('h3', null, `Revision ${[from, to][at]}`),
    row === null ? make('p', { class: 'muted' }, 'The key did not exist.') : showValue(row.value, signal))));
}
