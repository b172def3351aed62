// Lists the changes of one key, newest first, and adds new ones.

import { explain } from './change.js';
import { readChanges, showAuthor } from './changelog.js';
import { showChanges } from './diff.js';
import { fill, make } from './dom.js';
import { restoreKey } from './keychange.js';
import { follow } from './live.js';
import { clearSecret } from './secrets.js';
import { isSecret, showSize, showValue } from './value.js';

/** Maximum number of versions to keep and show. */
const versionsMax = 500;

/** onchange(revision) opens the change that a version belongs to. */
export function makeHistory(key, mayChange, onchange, signal) {
  const ranges = [{ key: btoa(key) }];
  const list = make('ol', { class: 'versions' });
  const rest = make('p', { class: 'muted', hidden: true }, 'Older versions are not shown.');
  const value = make('div');
  const element = make('details', { class: 'history', ontoggle: start },
    make('summary', null, 'History'), list, rest, value);
  let isStarted = false;
  let shown = new AbortController();
  let last = 0;
  return element;

  async function start() {
    if (isStarted || !element.open) {
      return;
    }

    isStarted = true;
    fill(value);
    try {
      await follow(ranges, read, signal);
    } catch (error) {
      isStarted = false;
      if (!signal.aborted) {
        fill(value, make('p', { class: 'fault' }, explain(error)));
      }
    }
  }

  async function read() {
    const { changes, revision, compacted, cut } = await readChanges(ranges, last + 1, versionsMax, signal);
    // Older versions would hide the gap before these.
    if (cut > 0) {
      fill(list);
    }

    list.prepend(...changes.map(version => drawVersion(version, compacted)));
    rest.hidden &&= cut === 0 && list.childElementCount <= versionsMax;
    while (list.childElementCount > versionsMax) {
      list.lastChild.remove();
    }

    last = revision;
    return revision;
  }

  function drawVersion(version, compacted) {
    const open = event => showVersion(version, event.target);
    return make('li', null,
      make('button', { disabled: version.isDeleted, onclick: open }, `Revision ${version.modRevision}`),
      make('span', null, version.isDeleted ? 'deleted' : showSize(version.value)),
      make('span', { class: 'record' },
        make('span', { class: 'muted' }, version.time?.toLocaleString()), ' ', showAuthor(version)),
      version.modRevision > compacted && make('a', {
        href: `#/keys?change=${version.modRevision}`, 'aria-label': `Whole change of revision ${version.modRevision}`, onclick: event => {
          if (!event.ctrlKey && !event.metaKey) {
            event.preventDefault();
            onchange(version.modRevision);
          }
        },
      }, 'Whole change'));
  }

  function showVersion(version, button) {
    shown.abort();
    shown = new AbortController();
    list.querySelector('[aria-pressed=true]')?.removeAttribute('aria-pressed');
    button.setAttribute('aria-pressed', 'true');
    fill(value,
      make('h3', null, `Value of revision ${version.modRevision}`),
      mayChange && make('button', { onclick: () => restoreKey(key, version, signal) }, 'Restore this value'),
      mayChange && isSecret(version.value)
        && [' ', make('button', { onclick: () => clearSecret(key, signal) }, 'Clear earlier versions …')],
      version.before !== null && [make('h3', null, 'Changes'), showChanges(version.before, version.value)],
      showValue(version.value, AbortSignal.any([signal, shown.signal])));
  }
}
