// Undoes one change, or all changes in a folder since a past revision.

import { label } from './bytes.js';
import { showAuthor, showRecord } from './changelog.js';
import { restoreFolderLines, undoLines } from './commands.js';
import { showEffect } from './differences.js';
import { make, showCount } from './dom.js';
import { proposePlan } from './plan.js';

/** Resolves to whether the folder was restored. An empty name means all keys. */
export function restoreFolder(folder, revision, signal) {
  const includesSecrets = make('input', { type: 'checkbox' });
  const choice = make('label', { class: 'check', hidden: true }, includesSecrets, 'Also restore the secrets');
  return proposePlan(`Restore ${label(folder) || 'all keys'}`, {
    results: choice,
    inputs: () => [includesSecrets.checked],
    order: () => ({ action: 'Restore', key: btoa(folder), revision, includesSecrets: includesSecrets.checked }),
    what: previewed => `This ${showCounts(previewed)}${folder && ` in “${label(folder)}”`}, in one revision.`,
    above(previewed) {
      choice.hidden &&= previewed.secretsLeftOut === 0;
      return drawReverted(previewed);
    },
    showKey: (element, planned, previewed) => showEffect(element, planned, previewed, revision, signal),
    warns: false,
    // Restore-KvKey refuses an earlier state without keys.
    lines: ({ surprise }) => surprise ? null : restoreFolderLines(folder, revision, secrets()),
    done: folder === '' ? 'Keys restored.' : 'Folder restored.',
    button: 'Restore',
    isWide: true,
  }, signal);

  function secrets() {
    if (choice.hidden) {
      return '';
    }

    return includesSecrets.checked ? 'Include' : 'Exclude';
  }
}

/** Resolves to whether a change from the list of a folder was undone. */
export function undoChange(folder, change, signal) {
  const { revision, first } = change;
  return proposePlan(`Undo revision ${revision}`, {
    order: () => ({ action: 'Undo', key: btoa(folder), revision }),
    what: previewed => `This ${showCounts(previewed)}, in one revision. Other changes stay as they are.`,
    above: () => make('p', { class: 'record' }, showRecord(change)),
    // The revision that wrote a value may be compacted, but the one before the change is not.
    showKey: (element, planned, previewed) =>
      showEffect(element, planned, previewed, Math.max(planned.sourceRevision, first - 1), signal),
    advise: ({ reason = '' }) => reason.endsWith('changed in the meantime.')
      && 'An undo would overwrite that later change. Edit the keys one by one, or restore the folder in “Time travel”.',
    warns: false,
    lines: ({ surprise }) => undoLines(folder, revision, surprise !== null),
    comment: `Undo revision ${revision}`,
    done: 'Change undone.',
    button: 'Undo',
    isWide: true,
  }, signal);
}

function showCounts({ added, changed, deleted }) {
  return `restores ${showCount(added + changed, 'key')} and deletes ${showCount(deleted, 'key')}`;
}

/** Names the later changes that a restore reverts, and their authors. */
function drawReverted({ reverted: { newest, authors, count, isWhole } }) {
  return count > 0 && make('div', { class: 'reverted' },
    make('p', null,
      make('strong', null,
        `It reverts ${isWhole ? '' : 'at least '}${showCount(count, 'later change')}`,
        authors.map(({ user, principal }, at) => [at === 0 ? ' by ' : ', ', showAuthor({ user, principal })]), '.'),
      count > 1 && ' To revert only one, undo it in the list of changes.'),
    make('ol', { tabindex: 0, 'aria-label': 'Reverted revisions' },
      newest.map(change => make('li', null, `Revision ${change.revision}, ${showCount(change.count, 'key')}, `, showRecord(change))),
      count > newest.length && make('li', { class: 'muted' }, `and ${(count - newest.length).toLocaleString('en')} earlier ones`)));
}
