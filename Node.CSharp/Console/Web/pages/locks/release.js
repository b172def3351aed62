// Takes a lock or a leadership away from its holder.

import { call } from '../../api/calls.js';
import { ConflictError } from '../../api/errors.js';
import { proposeChange } from '../../components/change-dialog.js';
import { html } from '../../components/html.js';
import { label } from '../../text/bytes.js';
import { releaseLines } from '../../text/commands.js';
import { hex } from '../../text/format.js';

/** @import { Contender } from '../../api/types.js' */

/** @type {(queue: import('./read.js').Queue, holder: Contender) => Promise<unknown>} */
export function release({ name, clients, blockers, isElection }, holder) {
  const { key, createRevision } = holder;
  const next = clients.find(client => !client.isHolder);
  const blocker = next && blockers.find(one => one.createRevision < next.createRevision);
  const danger = isElection
    ? 'The leader may not notice, and may keep working while another client leads.'
    : 'The holder may not notice, and may keep working while another client has the lock.';
  return proposeChange({
    title: isElection ? 'Release a leadership' : 'Release a lock',
    what: () => [
      `This takes “${label(name)}” away from ${describe(holder)}, if that client still holds it. `,
      next && !blocker && `Next in the queue is ${describe(next)}. `,
      blocker && `Nobody takes over while the key “${label(atob(blocker.key))}” blocks the queue. `,
      html`<strong>${danger}</strong>`,
      ' Stop it first if you can. Its writes fail only if they check its key. Its lease and its other keys remain.',
    ],
    lines: () => releaseLines(name, atob(key), createRevision),
    async act() {
      // A client that acquires the lock again with the same lease has the same key, but a later revision.
      const { succeeded } = await call('/v3/kv/txn', {
        compare: [{ key, target: 'CREATE', create_revision: String(createRevision) }],
        success: [{ request_delete_range: { key } }],
      });
      if (!succeeded) {
        throw new ConflictError(
          'Nothing was released, because this holder has already given up or lost the lock. ' +
            'Close this window to see the current holder.',
        );
      }

      return isElection ? 'Leadership released.' : 'Lock released.';
    },
    button: 'Release',
    isDangerous: true,
  });
}

/** Names a client. For etcd's own locks, the cluster knows only the lease. @param {Contender} client */
function describe({ value, row: { lease = '0' } }) {
  return value ? `“${label(atob(value))}” (lease ${hex(lease)})` : `the client with lease ${hex(lease)}`;
}
