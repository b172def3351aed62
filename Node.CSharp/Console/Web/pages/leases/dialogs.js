// Grants, renews and revokes leases.

import { call } from '../../api/calls.js';
import { ConflictError } from '../../api/errors.js';
import { user } from '../../api/login.js';
import { changeDialog, proposeChange } from '../../components/change-dialog.js';
import { textField } from '../../components/fields.js';
import { html } from '../../components/html.js';
import { useState } from '../../lib/preact.hooks.js';
import { kvctl } from '../../text/commands.js';
import { hex, showNumber, showSeconds } from '../../text/format.js';
import { ownKeysMax, showKeys } from './keys.js';
import { granted, readLease } from './read.js';

export function GrantDialog() {
  const field = useState('60');
  const seconds = Number(field[0]);
  return changeDialog({
    title: 'Grant a lease',
    fields: textField('seconds', 'Time to live (seconds)', field, { type: 'number', min: 1, required: true }),
    what: () => `This grants a lease that expires in ${showSeconds(seconds)}. Its keys are then deleted.`,
    lines: () => ({ kvctl: kvctl(`lease grant ${seconds}`), powershell: `New-KvLease ${seconds}` }),
    async act() {
      const { ID: id } = await call('/v3/lease/grant', { TTL: field[0] });
      granted.set(id, user());
      return `Lease ${hex(id)} granted.`;
    },
    button: 'Grant',
  });
}

/** @param {string} id */
export function renew(id) {
  return proposeChange({
    title: 'Renew a lease',
    what: () => `This resets the lease ${hex(id)} to its full time to live, once.`,
    lines: () => ({ kvctl: kvctl(`lease keep-alive --once ${hex(id)}`), powershell: `Update-KvLease 0x${hex(id)}` }),
    async act() {
      const { result } = await call('/v3/lease/keepalive', { ID: id });
      if (!(Number(result?.TTL) > 0)) {
        throw new Error('This lease has already ended, so it cannot be renewed.');
      }

      return 'Lease renewed.';
    },
    button: 'Renew',
  });
}

/** @param {{ lease: import('./read.js').ShownLease }} props */
export function RevokeDialog(props) {
  const [lease, setLease] = useState(props.lease);
  const id = hex(lease.ID);
  const count = lease.hasHiddenKeys ? '' : ` (${showNumber(lease.keys?.length ?? 0)})`;
  return changeDialog({
    title: 'Revoke a lease',
    results: html`
      <div class="lease-keys" tabindex="0" role="region"
        aria-label="Keys of the lease">${showKeys(lease, ownKeysMax)}</div>`,
    what: () => `This revokes the lease ${id} and deletes its keys${count}.`,
    lines: () => ({ kvctl: kvctl(`lease revoke ${id}`), powershell: `Remove-KvLease 0x${id}` }),
    async act(_, closed) {
      const [seen, now] = [new Set(lease.keys), await readLease(lease.ID, closed)];
      if (now.keys?.some(key => !seen.has(key))) {
        const wayOut = { button: 'Review again', accept: () => setLease(now) };
        throw new ConflictError('The lease has new keys. Nothing was deleted.', wayOut);
      }

      await call('/v3/lease/revoke', { ID: lease.ID });
      return 'Lease revoked.';
    },
    button: 'Revoke',
    isDangerous: true,
  });
}
