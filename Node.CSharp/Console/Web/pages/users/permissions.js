// Grants permissions to roles, and revokes them.

import { call, query } from '../../api/calls.js';
import { Pending } from '../../api/errors.js';
import { changeDialog, proposeChange } from '../../components/change-dialog.js';
import { openDialog } from '../../components/dialog.js';
import { checkBox, selectField, textField } from '../../components/fields.js';
import { labelledText, showRange } from '../../components/labels.js';
import { useState } from '../../lib/preact.hooks.js';
import { after, fromText, interval, label } from '../../text/bytes.js';
import { powershellKey, powershellPrefix, powershellText, withArguments } from '../../text/commands.js';

/** @import { KeyRange, Permission } from '../../api/types.js' */

/** @type {Record<string, string>} */
export const kinds = { READ: 'read', WRITE: 'write', READWRITE: 'read and write' };

/** @type {Record<string, string>} */
const parameters = { READ: 'Read', WRITE: 'Write', READWRITE: 'ReadWrite' };

const choices = Object.entries({ READ: 'Read', WRITE: 'Write', READWRITE: 'Read and write' });

/** @type {(role: string, signal: AbortSignal) => Promise<Permission[]>} */
const readGranted = async (role, signal) => (await query('/v3/auth/role/get', { role }, signal)).perm ?? [];

/** @type {(role: string, signal: AbortSignal) => Promise<unknown>} */
export async function allowKeys(role, signal) {
  return openDialog(AllowDialog, { role, granted: await readGranted(role, signal) });
}

/** @param {{ role: string, granted: Permission[] }} props */
function AllowDialog({ role, granted }) {
  const [kind, key, prefix, all] = [useState('READ'), useState(''), useState(true), useState(false)];
  const isPrefix = all[0] || prefix[0];
  const target = all[0] ? '' : fromText(key[0]);
  const range = isPrefix ? interval(target) : { key: btoa(target), range_end: '' };
  const { present, combined } = combine(granted, range, kind[0]);
  return changeDialog({
    title: 'Allow keys',
    fields: [
      selectField('kind', 'Access', kind, choices),
      textField('key', 'Key', key, { required: true, disabled: all[0] }),
      checkBox('and all keys that begin with it', [isPrefix, prefix[1]], all[0]),
      checkBox('Every key in the cluster', all),
    ],
    what() {
      if (!all[0] && target === '') {
        throw new Error('Enter a key, or the prefix of several keys.');
      }

      if (target.includes('*')) {
        throw new Error('A permission has no wildcards. Enter the prefix without the *, such as shop/.');
      }

      if (present === combined) {
        throw new Pending(
          `The role may already ${kinds[combined]} these keys. To allow less, revoke that permission first.`,
        );
      }

      const before = present && ` So far, they may only ${kinds[present]} them.`;
      return [
        `This lets users with the role ${label(fromText(role))} ${kinds[combined]} `,
        showRange(range),
        '.',
        before,
      ];
    },
    lines() {
      const words = [fromText(role), combined.toLowerCase()];
      const keys = isPrefix ? powershellPrefix(target) : powershellKey(target);
      const access = parameters[combined] + (isPrefix ? ' -Prefix' : '');
      const flag = isPrefix ? ' --prefix' : '';
      return {
        kvctl: all[0]
          ? withArguments('role grant-permission --all', words)
          : withArguments(`role grant-permission${flag}`, [...words, target]),
        powershell: `Grant-KvPermission ${powershellText(words[0])} ${keys} ${access}`,
      };
    },
    async act(_, closed) {
      const permType = combine(await readGranted(role, closed), range, kind[0]).combined;
      await call('/v3/auth/role/grant', { name: role, perm: { permType, ...range } });
      return 'Permission granted.';
    },
    button: 'Allow',
  });
}

/**
 * A grant replaces the permission for the same keys, so it must include what the role already has.
 * @type {(granted: Permission[], range: KeyRange, kind: string) => { present?: string, combined: string }}
 */
function combine(granted, range, kind) {
  const same = granted.find(one => one.key === range.key && (one.range_end ?? '') === range.range_end);
  const present = same && (same.permType ?? 'READ');
  return { present, combined: (present ?? kind) === kind ? kind : 'READWRITE' };
}

/** @type {(role: string, permission: Permission) => Promise<unknown>} */
export function revokePermission(role, permission) {
  const { key = '', range_end: rangeEnd = '' } = permission;
  const { flag, words, selection } = argumentsOf(atob(key), atob(rangeEnd));
  return proposeChange({
    title: 'Revoke a permission',
    what: () => ['This revokes access to ', showRange(permission), ' from the role ', labelledText(role), '.'],
    lines: () => ({
      kvctl: withArguments(`role revoke-permission${flag}`, [fromText(role), ...words]),
      powershell: `Revoke-KvPermission ${powershellText(fromText(role))} ${selection}`,
    }),
    act: () => call('/v3/auth/role/revoke', { role, key, range_end: rangeEnd }).then(() => 'Permission revoked.'),
    button: 'Revoke',
    isDangerous: true,
  });
}

/**
 * Names a range for kvctl and PowerShell. A single zero byte means that it has no start or no end.
 * @type {(start: string, end: string) => { flag: string, words: string[], selection: string }}
 */
function argumentsOf(start, end) {
  if (end === '') {
    return { flag: '', words: [start], selection: powershellKey(start) };
  }

  if (start === '\0' && end === '\0') {
    return { flag: ' --all', words: [], selection: "'*' -Prefix" };
  }

  if (end === after(start)) {
    return { flag: ' --prefix', words: [start], selection: `${powershellPrefix(start)} -Prefix` };
  }

  const from = `-From ${powershellText(start)}`;
  return end === '\0'
    ? { flag: ' --from-key', words: [start], selection: from }
    : { flag: '', words: [start, end], selection: `${from} -To ${powershellText(end)}` };
}
