// Shows one change: its author, its keys, and the differences of each. The keys are loaded a part at a time.

import { call } from './api.js';
import { interval, label } from './bytes.js';
import { showRecord } from './changelog.js';
import { drawDifference, showBoth } from './differences.js';
import { make, openDialog } from './dom.js';
import { makePicker } from './picker.js';
import { undoChange } from './restorekeys.js';

/** Shows what the change with a revision did in a folder, and offers to undo it. Resolves to whether it was undone. */
export async function showChange(folder, revision, rights, signal) {
  const { key, range_end: rangeEnd } = interval(folder);
  const read = next => call('/console/api/change', { key, rangeEnd, revision, next }, signal);
  const first = await read(null);
  // Both clicks of a double click wait for the node.
  if (document.querySelector('dialog[open]')) {
    return false;
  }

  const { change } = first;
  const list = make('ol', { class: 'differences', tabindex: 0, 'aria-label': 'Changed keys' });
  const picker = makePicker((element, written) => showBoth(element, atob(written.key), written.revision - 1, written.revision, signal));
  const more = make('button', { onclick: readMore }, 'Show more keys');
  let next = null;
  add(first);
  // The node refuses to undo a change of only expiring keys, such as a program's registration.
  const isExpiring = !next && first.keys.every(({ before, after }) => (before ?? after).lease && (after ?? before).lease);
  const mayUndo = change && !isExpiring && first.keys.every(written => rights.mayChange(atob(written.key)));
  const content = change
    ? [make('p', { class: 'record' }, showRecord(change)), make('div', { class: 'planned' }, list, more), picker.element]
    : make('p', null, `This revision has changed no keys${folder && ` in “${label(folder)}”`} that you may read, `
      + 'apart from those of locks, elections and tasks.');
  const dialog = openDialog(`Change of revision ${change?.revision ?? revision}`, content, close => [
    make('button', { onclick: close }, 'Close'),
    mayUndo && make('button', { class: 'primary', onclick: () => dialog.close('undo') }, 'Undo …'),
  ], signal);
  dialog.classList.add('wide');
  await new Promise(resolve => dialog.addEventListener('close', resolve));
  return dialog.returnValue === 'undo' && undoChange(folder, change, signal);

  function add(answer) {
    list.append(...answer.keys.map(written => make('li', null, picker.button(written, drawDifference(written)))));
    ({ next } = answer);
    more.hidden = !next;
  }

  async function readMore() {
    const asked = next;
    const answer = await read(asked);
    if (asked === next) {
      add(answer);
    }
  }
}
