// Deletes a key or a folder.

import { makeWriter } from '../../api/changes.js';
import { proposeChange } from '../../components/change-dialog.js';
import { label } from '../../text/bytes.js';
import { deleteFolderLines, deleteLines } from '../../text/commands.js';
import { showCount } from '../../text/format.js';
import { planDialog, usePlan } from './plan.js';

/** @param {import('../../api/keys.js').Row} row */
export function deleteKey({ key, modRevision }) {
  const write = makeWriter();
  const done = 'Key deleted. It stays in the history until the next compaction.';
  return proposeChange({
    title: 'Delete a key',
    what: () => `This deletes “${label(key)}”, unless it has changed since revision ${modRevision}.`,
    lines: comment => deleteLines(key, modRevision, comment),
    act: comment => write({ key: btoa(key), modRevision }, comment).then(() => done),
    comment: '',
    button: 'Delete',
    isDangerous: true,
  });
}

/** Kv's own keys stay. @param {{ folder: string }} props */
export function DeleteFolderDialog({ folder }) {
  const plan = usePlan(() => ({ action: 'Delete', key: btoa(folder) }), []);
  return planDialog(plan, {
    title: 'Delete many keys',
    what: previewed => `This deletes ${showDeleted(previewed)} with “${label(folder)}”, in one revision.`,
    lines: (_, comment) => deleteFolderLines(folder, comment),
    done: ({ deleted }) => `${showCount(deleted, 'key')} deleted.`,
    button: 'Delete',
    isDangerous: true,
  });
}

/**
 * Says "all" and "only" only if the folder has none of Kv's own keys.
 * @param {import('../../api/types.js').Preview} previewed
 */
function showDeleted({ deleted, ownKeys }) {
  if (deleted === 1) {
    return ownKeys > 0 ? '1 key that begins' : 'the only key that begins';
  }

  return `${ownKeys > 0 ? '' : 'all '}${showCount(deleted, 'key')} that begin`;
}
