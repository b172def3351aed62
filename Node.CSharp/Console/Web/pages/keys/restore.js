// Restores a past value or a folder, and undoes one change.

import { makeWriter } from '../../api/changes.js';
import { reasonOf } from '../../api/errors.js';
import { isSecret, readKey } from '../../api/keys.js';
import { proposeChange } from '../../components/change-dialog.js';
import { Changes, showStates } from '../../components/differences.js';
import { checkBox } from '../../components/fields.js';
import { html } from '../../components/html.js';
import { showAuthor, showRecord } from '../../components/labels.js';
import { attempt } from '../../components/notices.js';
import { showSize } from '../../components/value.js';
import { useRef, useState } from '../../lib/preact.hooks.js';
import { label } from '../../text/bytes.js';
import { putLines, restoreFolderLines, restoreSecretLines, undoLines } from '../../text/commands.js';
import { showCount, showNumber } from '../../text/format.js';
import { planDialog, usePlan } from './plan.js';

/** @import { Row } from '../../api/keys.js' */
/** @import { ListedChange, PlannedKey, Preview } from '../../api/types.js' */

/** @param {Row} old */
export function restoreKey(old) {
  return attempt(async signal => proposeValue(old, (await readKey(old.key, 0, signal)).row));
}

/** @type {(old: Row, now: Row | null) => Promise<unknown>} */
function proposeValue(old, now) {
  const { key, value } = old;
  const { modRevision = 0, lease = '0' } = now ?? {};
  const write = makeWriter();
  const order = { key: btoa(key), value: btoa(value), lease, modRevision, isEarlierValue: true };
  return proposeChange({
    title: 'Restore a value',
    what() {
      if (now && isSecret(now.value) && !isSecret(value)) {
        throw new Error('This key is a secret now, and cannot get a plain value. Delete the key first.');
      }

      const effect = now ? `and replaces the value of revision ${modRevision}` : 'which does not exist now';
      const source = `the value of revision ${old.modRevision} (${showSize(value)})`;
      return `This writes ${source} to “${label(key)}” again, ${effect}.`;
    },
    results: now && html`<h3>From now to afterwards</h3><${Changes} before=${now.value} after=${value} />`,
    warning: () =>
      old.lease !== '0' && lease === '0' ? 'This value had a lease, but the restored key will never expire.' : null,
    lines: comment =>
      isSecret(value) ? restoreSecretLines(key, old.modRevision) : putLines(key, value, lease, modRevision, comment),
    act: comment => write(order, comment).then(() => 'Value restored.'),
    comment: '',
    button: 'Restore',
  });
}

/** An empty folder means all keys. @param {{ folder: string, revision: number }} props */
export function RestoreDialog({ folder, revision }) {
  const choice = useState(false);
  const [includesSecrets] = choice;
  const plan = usePlan(() => ({ action: 'Restore', key: btoa(folder), revision, includesSecrets }), [includesSecrets]);
  const hasSecrets = useRef(false);
  hasSecrets.current ||= Boolean(plan.value?.previewed.secretsLeftOut);
  const secrets = includesSecrets ? 'Include' : 'Exclude';
  return planDialog(plan, {
    title: `Restore ${label(folder) || 'all keys'}`,
    results: hasSecrets.current && checkBox('Also restore the secrets', choice),
    what: previewed => `This ${showCounts(previewed)}${folder && ` in “${label(folder)}”`}, in one revision.`,
    above: showReverted,
    showKey: (planned, previewed) => showEffect(planned, previewed, revision),
    isReverting: true,
    // Restore-KvKey refuses an earlier state without keys.
    lines: ({ surprise }) =>
      surprise ? null : restoreFolderLines(folder, revision, hasSecrets.current ? secrets : ''),
    done: () => (folder === '' ? 'Keys restored.' : 'Folder restored.'),
    button: 'Restore',
    isWide: true,
  });
}

/** @param {{ folder: string, change: ListedChange }} props */
export function UndoDialog({ folder, change }) {
  const { revision, first } = change;
  const plan = usePlan(() => ({ action: 'Undo', key: btoa(folder), revision }), []);
  return planDialog(plan, {
    title: `Undo revision ${revision}`,
    what: previewed => `This ${showCounts(previewed)}, in one revision. Other changes stay as they are.`,
    above: () => html`<p class="record">${showRecord(change)}</p>`,
    // The revision that wrote a value may be compacted, but the one before the change is not.
    showKey: (planned, previewed) => showEffect(planned, previewed, Math.max(planned.sourceRevision, first - 1)),
    advise: error =>
      reasonOf(error).endsWith('changed in the meantime.') &&
      'An undo would overwrite that later change. Edit the keys one by one, or restore the folder in “Time travel”.',
    isReverting: true,
    lines: ({ surprise }) => undoLines(folder, revision, surprise !== null),
    comment: `Undo revision ${revision}`,
    done: () => 'Change undone.',
    button: 'Undo',
    isWide: true,
  });
}

/** @param {Preview} previewed */
function showCounts({ added, changed, deleted }) {
  return `restores ${showCount(added + changed, 'key')} and deletes ${showCount(deleted, 'key')}`;
}

/**
 * Shows a key as it is now, and with the value that it gets back from a revision.
 * @type {(planned: PlannedKey, previewed: Preview, revision: number) => import('../../components/html.js').Content}
 */
function showEffect({ key, isDeleted }, previewed, revision) {
  return showStates(atob(key), [
    { heading: 'Now', revision: previewed.revision, missing: 'The key does not exist.' },
    { heading: 'Afterwards', revision: isDeleted ? null : revision, missing: 'The key will not exist.' },
  ]);
}

/** Names the later changes that a restore reverts, and their authors. @param {Preview} previewed */
function showReverted({ reverted }) {
  if (!reverted?.count) {
    return null;
  }

  const { newest, authors, count, isWhole } = reverted;
  const names = authors.map(({ user, principal }, at) => [at === 0 ? ' by ' : ', ', showAuthor({ user, principal })]);
  return html`
    <div class="reverted">
      <p>
        <strong>It reverts ${!isWhole && 'at least '}${showCount(count, 'later change')}${names}.</strong>
        ${count > 1 && ' To revert only one, undo it in the list of changes.'}
      </p>
      <ol tabindex="0" aria-label="Reverted revisions">
        ${newest.map(
          change => html`
          <li>Revision ${change.revision}, ${showCount(change.count, 'key')}, ${showRecord(change)}</li>`,
        )}
        ${count > newest.length && html`<li class="muted">and ${showNumber(count - newest.length)} earlier ones</li>`}
      </ol>
    </div>`;
}
