// Undoes the changes in a folder since a past revision.

import { label } from './bytes.js';
import { explain } from './change.js';
import { restoreFolderLines } from './commands.js';
import { showBoth } from './differences.js';
import { fill, make, showCount } from './dom.js';
import { proposePlan } from './plan.js';

/** Resolves to whether the folder was restored. */
export function restoreFolder(folder, revision, signal) {
  const both = make('div');
  return proposePlan(`Restore ${label(folder)}`, {
    order: () => ({ action: 'Restore', key: btoa(folder), revision }),
    what: ({ added, changed, deleted }) => `This restores ${showCount(added + changed, 'key')} and deletes `
      + `${showCount(deleted, 'key')} in “${label(folder)}”, in one revision.`,
    onpick: (key, previewed) => showBoth(both, key, revision, previewed.revision, signal)
      .catch(error => fill(both, make('p', { class: 'fault' }, explain(error)))),
    below: both,
    warns: false,
    lines: () => restoreFolderLines(folder, revision),
    done: 'Folder restored.',
    button: 'Restore',
    isWide: true,
  }, signal);
}
