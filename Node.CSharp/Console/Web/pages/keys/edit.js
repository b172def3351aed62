// Creates and edits keys.

import { call } from '../../api/calls.js';
import { makeWriter } from '../../api/changes.js';
import { ConflictError, explain, Pending, reasonOf } from '../../api/errors.js';
import { isSecret, rowOf } from '../../api/keys.js';
import { changeDialog } from '../../components/change-dialog.js';
import { openDialog } from '../../components/dialog.js';
import { Changes } from '../../components/differences.js';
import { checkBox, textField } from '../../components/fields.js';
import { html } from '../../components/html.js';
import { useValueEditor } from '../../components/value-editor.js';
import { useLayoutEffect, useRef, useState } from '../../lib/preact.hooks.js';
import { fromText, label, utf8 } from '../../text/bytes.js';
import { putLines, putSecretLines } from '../../text/commands.js';
import { hex, showBytes } from '../../text/format.js';
import { partsOf } from './view.js';

/** @import { Row } from '../../api/keys.js' */

/** Adds a key to the selected folder, and then shows it. @param {import('./view.js').Browser} browser */
export async function addKey({ view, open }) {
  const folder = view.key === null ? view.folder : partsOf(view.key, view).slice(0, -1).join('');
  const key = await openDialog(EditDialog, { row: null, folder });
  if (typeof key === 'string') {
    open(key, false);
  }
}

/** @param {Row} row */
export function editKey(row) {
  return openDialog(EditDialog, { row, folder: '' });
}

/** Resolves to the key. Without a row, the key is new. @param {{ row: Row | null, folder: string }} props */
function EditDialog({ row, folder }) {
  const wasSecret = row !== null && isSecret(row.value);
  const [name, secret, lease] = [useState(utf8(folder) ?? ''), useState(wasSecret), useState(showLease(row))];
  const key = row?.key ?? fromText(name[0]);
  const editor = useValueEditor(wasSecret ? '' : (row?.value ?? ''), utf8(key) ?? '', secret[0]);
  const [write] = useState(makeWriter);
  /** The version that the text replaces. After a conflict, it is the other one. */
  const [known, setKnown] = useState({ key, row });
  const replaced = known.key === key ? known.row : null;
  const [bytes, modRevision] = [editor.bytes ?? '', replaced?.modRevision ?? 0];
  const changes = useRef(/** @type {HTMLElement | null} */ (null));
  useLayoutEffect(
    () => (known.row === row ? undefined : changes.current?.scrollIntoView({ block: 'nearest' })),
    [known],
  );
  const fields = html`
    ${!row && textField('edit-key', 'Key', name, { required: true })}
    ${editor.fields}
    ${checkBox('Store as a secret', secret, wasSecret)}
    <div ref=${changes}>
      ${
        replaced &&
        !secret[0] &&
        editor.settledBytes !== null &&
        html`
        <h3>Changes</h3><${Changes} before=${replaced.value} after=${editor.settledBytes} />`
      }
    </div>
    ${textField('edit-lease', 'Lease', lease)}
    <p class="hint muted">The key is deleted when this lease ends. Leave empty for none.</p>`;
  const form = { isText: editor.isText, isLine: editor.isText && !/[\r\n]/.test(bytes) };
  return changeDialog({
    title: row ? `${wasSecret ? 'Rotate' : 'Edit'} ${label(key)}` : 'Add a key',
    fields,
    what: () => describe(key, editor.bytes, replaced, secret[0]),
    warning: () => editor.problem ?? (secret[0] && editor.isText ? warnOfLineBreak(bytes) : null),
    lines: comment =>
      secret[0]
        ? putSecretLines(key, form, leaseOf(lease[0]), modRevision, comment)
        : putLines(key, bytes, leaseOf(lease[0]), modRevision, comment),
    async act(comment, closed) {
      // The user may have saved before the text was checked.
      if (await editor.hasNewProblem(closed)) {
        throw new Error('Nothing was saved, because the text has an error.');
      }

      const type = secret[0] && { secretType: editor.isText ? 'text' : 'bytes' };
      try {
        await write({ key: btoa(key), value: btoa(bytes), lease: leaseOf(lease[0]), modRevision, ...type }, comment);
        return 'Key saved.';
      } catch (error) {
        const found = await findConflict(error, {
          key,
          replaced,
          lease: lease[0].trim(),
          isNew: !row,
          isSecret: secret[0],
        });
        setKnown({ key, row: found.theirs });
        lease[1](found.lease);
        throw found.conflict;
      }
    },
    result: key,
    subject: key,
    comment: '',
    button: 'Save',
    isWide: true,
  });
}

/** @type {(key: string, bytes: string | null, replaced: Row | null, isHidden: boolean) => string} */
function describe(key, bytes, replaced, isHidden) {
  if (bytes === null) {
    throw new Error('Enter each byte as two hexadecimal digits (0 to 9, a to f).');
  }

  if (key === '') {
    throw new Error('Enter a key.');
  }

  if (isHidden && bytes === '') {
    throw new Pending('Enter the secret.');
  }

  const content = `${isHidden ? 'a secret of ' : ''}${showBytes(bytes.length)}`;
  const condition = replaced
    ? `unless it has changed since revision ${replaced.modRevision}`
    : 'if there is no such key yet';
  const note =
    isHidden && replaced && !isSecret(replaced.value) ? ' Its earlier values stay readable in the history.' : '';
  return `This writes ${content} to “${label(key)}”, ${condition}.${note}`;
}

/** A file with several lines usually ends with a line break, but a password does not. @param {string} bytes */
function warnOfLineBreak(bytes) {
  return /^[^\r\n]*[\r\n]+$/.test(bytes) ? 'The secret ends with a line break, which becomes a part of it.' : null;
}

/**
 * Reads the other version after a refused write, and returns the lease for the form. Throws any other error again.
 * @type {(error: unknown, form: { key: string, replaced: Row | null, lease: string, isNew: boolean,
 *   isSecret: boolean })
 *   => Promise<{ theirs: Row | null, lease: string, conflict: ConflictError }>}
 */
async function findConflict(error, form) {
  // The node checks the lease first, and a lease that has ended has deleted its keys.
  const lacksLease = reasonOf(error) === 'etcdserver: requested lease not found';
  if (!(error instanceof ConflictError || lacksLease)) {
    throw error;
  }

  // A member that is behind would return the version that the user has already seen, so this read needs a quorum.
  const { kvs } = await call('/v3/kv/range', { key: btoa(form.key) }).catch(cause => {
    throw new Error(`Someone else has changed this key, so nothing was saved: ${explain(cause)}`);
  });
  const theirs = kvs ? rowOf(kvs[0]) : null;
  if (lacksLease && theirs?.modRevision === form.replaced?.modRevision) {
    throw new Error(`The lease ${form.lease} does not exist. Enter another lease, or none.`);
  }

  if (theirs === null) {
    const note = lacksLease ? ' The lease has ended. Without another lease, the new key never expires.' : '';
    const conflict = new ConflictError(`Someone else has deleted this key. Your text is kept.${note}`, {
      button: 'Create the key again',
    });
    return { theirs, lease: lacksLease ? '' : form.lease, conflict };
  }

  const advice = form.isSecret ? '' : ' Compare both under “Changes”.';
  const kept = `Nothing was overwritten, and your text is kept.${advice}`;
  const [before, now] = [showLease(form.replaced), showLease(theirs)];
  if (form.replaced === null && form.isNew) {
    const message = `A key with this name already exists. ${kept}${now && ` It has the lease ${now}.`}`;
    return {
      theirs,
      lease: form.lease,
      conflict: new ConflictError(message, { button: 'Overwrite the existing key' }),
    };
  }

  // An old lease must not return with the text.
  const news = now === '' ? ' Its lease was removed.' : ` Its lease is now ${now}.`;
  const cause = `Someone else has saved revision ${theirs.modRevision} of this key.`;
  const message = `${cause} ${kept}${now === before ? '' : news}`;
  return {
    theirs,
    lease: form.lease === before ? now : form.lease,
    conflict: new ConflictError(message, { button: 'Overwrite their version' }),
  };
}

/** @param {Row | null} row */
function showLease(row) {
  return row && row.lease !== '0' ? hex(row.lease) : '';
}

/** @param {string} text */
function leaseOf(text) {
  if (!/^[0-9a-f]{0,16}$/i.test(text.trim())) {
    throw new Error('Enter the lease ID as a hexadecimal number, as on the Leases page.');
  }

  return BigInt(`0x${text.trim() || '0'}`).toString();
}
