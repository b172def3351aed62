// Creates commands for kvctl in a Unix shell and for PowerShell with the module Kv. Quoting preserves all bytes of
// keys and values.

import { settings } from '../api/cluster.js';
import { principal, user } from '../api/login.js';
import { characters, fromText, isOdd, utf8 } from './bytes.js';
import { hex } from './format.js';

/** @import { Preview } from '../api/types.js' */

/** @typedef {{ kvctl?: string | null, powershell: string }} Commands */

/** Larger values are read from a file. */
const lineBytesMax = 4_000;

/**
 * Starts a kvctl command for this node and the signed-in user. Without a domain account, kvctl asks for the password.
 * @type {(command: string, endpoint?: string) => string}
 */
export function kvctl(command, endpoint = location.origin) {
  const name = user();
  const identity = principal() === null ? '' : ' --identity=kerberos';
  const login = name === null ? '' : `${identity} --user=${shellWord(fromText(name))}`;
  return `kvctl --endpoints=${shellWord(fromText(endpoint))}${authority(endpoint, ' --cacert=')}${login} ${command}`;
}

/**
 * Adds names or keys to a kvctl command. Returns null for a zero byte, at which the shell would cut the argument.
 * @type {(command: string, words: string[], end?: string) => string | null}
 */
export function withArguments(command, words, end = '') {
  return words.some(word => word.includes('\0'))
    ? null
    : kvctl(`${command} -- ${words.map(shellWord).join(' ')}${end}`);
}

/** Connects to this node in PowerShell before a command. @param {string} command */
export function connected(command) {
  const name = user();
  const parameter = principal() === null ? '-Credential' : '-UseDefaultCredentials -User';
  const login = name === null ? '' : ` ${parameter} ${powershellText(fromText(name))}`;
  const trust = authority(location.origin, ' -CACertificateFile ');
  return `Connect-KvCluster ${powershellText(fromText(location.origin))}${trust}${login}; ${command}`;
}

/** @type {(endpoint: string, flag: string) => string} */
function authority(endpoint, flag) {
  return settings.hasAuthority && endpoint.startsWith('https:') ? `${flag}ca.crt` : '';
}

/** Returns the flag for the comment of a change; empty without one. @type {(comment?: string) => string} */
function commented(comment) {
  return comment ? ` --comment=${shellWord(comment)}` : '';
}

/** Quotes an argument for a Unix shell. @param {string} bytes */
export function shellWord(bytes) {
  const text = utf8(bytes);
  if (text === null || isOdd(text)) {
    return `$'${escaped(bytes, "'")}'`;
  }

  return /^[\w./:@%+=-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}

/**
 * Quotes text for PowerShell. Invalid UTF-8 is converted like in the module, to one character per byte.
 * @param {string} bytes
 */
export function powershellText(bytes) {
  const parts = [];
  /** @type {string | null} */
  let plain = null;
  for (const { text, byte } of characters(bytes)) {
    if (text !== undefined && !isOdd(text)) {
      // PowerShell also treats curly quotes as quotes.
      plain = (plain ?? '') + text.replace(/['\u2018-\u201b]/, '$&$&');
      continue;
    }

    if (plain !== null || parts.length === 0) {
      parts.push(`'${plain ?? ''}'`);
      plain = null;
    }

    const code = text?.codePointAt(0) ?? 0xdc00 + (byte ?? 0);
    parts.push(code > 0xffff ? `[char]::ConvertFromUtf32(${code})` : `[char]${code}`);
  }

  if (plain !== null || parts.length === 0) {
    parts.push(`'${plain ?? ''}'`);
  }

  return parts.length === 1 ? parts[0] : `(${parts.join(' + ')})`;
}

/**
 * Writes a key only if it has not changed.
 * @type {(key: string, value: string, lease: string, modRevision: number, comment: string) => Commands}
 */
export function putLines(key, value, lease, modRevision, comment) {
  const isLong = value.length > lineBytesMax;
  const argument = isLong ? '([IO.File]::ReadAllBytes("$PWD/value.bin"))' : powershellText(value);
  const leased = lease === '0' ? '' : ` --lease=${hex(lease)}`;
  return {
    kvctl: isLong
      ? withArguments(`put${leased}${commented(comment)}`, [key], ' <value.bin')
      : transaction(
          [`mod(${goText(key)}) = "${modRevision}"`],
          [`put${leased} -- ${goText(key)} ${goText(value)}`],
          comment,
        ),
    powershell:
      `Set-KvKey ${powershellText(key)} ${argument}` +
      `${lease === '0' ? '' : ` -LeaseId 0x${hex(lease)}`} -IfModRevision ${modRevision}`,
  };
}

/**
 * Writes a secret. The commands never contain it: they prompt for a line, and read other values from a file.
 * @type {(key: string, form: { isText: boolean, isLine: boolean }, lease: string, modRevision: number,
 *   comment: string) => Commands}
 */
export function putSecretLines(key, { isText, isLine }, lease, modRevision, comment) {
  const leased = lease === '0' ? '' : ` --lease=${hex(lease)}`;
  const file = `([IO.File]::ReadAll${isText ? 'Text' : 'Bytes'}("$PWD/value.bin")) -Secret`;
  return {
    kvctl: withArguments(
      `secret put${isText ? '' : ' --bytes'}${leased}${commented(comment)}`,
      [key],
      isLine ? '' : ' <value.bin',
    ),
    powershell:
      `Set-KvKey ${powershellText(key)} ${isLine ? '(Read-Host -AsSecureString)' : file}` +
      `${lease === '0' ? '' : ` -LeaseId 0x${hex(lease)}`} -IfModRevision ${modRevision}`,
  };
}

/**
 * A command cannot contain the reference of an earlier version, so it names the revision.
 * @type {(key: string, revision: number) => Commands}
 */
export function restoreSecretLines(key, revision) {
  return { powershell: `Restore-KvKey ${powershellKey(key)} -Revision ${revision}` };
}

/** @param {string} key */
export function clearSecretLines(key) {
  return { kvctl: withArguments('secret clear', [key]), powershell: `Clear-KvSecret ${powershellText(key)}` };
}

/**
 * Deletes the key of a lock. kvctl spares a key that has been created again, and PowerShell asks first.
 * @type {(name: string, key: string, createRevision: number) => Commands}
 */
export function releaseLines(name, key, createRevision) {
  return {
    kvctl: transaction([`create(${goText(key)}) = "${createRevision}"`], [`del -- ${goText(key)}`]),
    powershell: `Get-KvLock ${powershellText(name)} | Where-Object Key -CEQ ${powershellText(key)} | Unlock-KvResource`,
  };
}

/** Deletes a key only if it has not changed. @type {(key: string, modRevision: number, comment: string) => Commands} */
export function deleteLines(key, modRevision, comment) {
  return {
    kvctl: transaction([`mod(${goText(key)}) = "${modRevision}"`], [`del -- ${goText(key)}`], comment),
    powershell:
      `Invoke-KvTransaction -If (New-KvCompare ${powershellKey(key)} -ModRevision ${modRevision})` +
      ` -Then (New-KvOperation Remove ${powershellKey(key)})`,
  };
}

/**
 * Copies or renames a key or a folder. kvctl has no command for it, but its transactions can do it for a few keys.
 * @type {(from: string, to: string, previewed: Preview,
 *   options: { isFolder: boolean, isMove: boolean, comment: string }) => Commands}
 */
export function copyLines(from, to, previewed, { isFolder, isMove, comment }) {
  const names = [from, to].map(isFolder ? powershellPrefix : powershellText).join(' ');
  const flags = (isFolder ? ' -Prefix' : '') + (previewed.changed > 0 ? ' -Force' : '');
  return {
    kvctl: plannedTransaction(previewed, comment),
    powershell: `${isMove ? 'Rename' : 'Copy'}-KvKey ${names}${flags}`,
  };
}

/**
 * Returns null if the change is too large for a command line.
 * @type {(previewed: Preview, comment: string) => string | null}
 */
function plannedTransaction({ keys }, comment) {
  if (keys.some(({ isDeleted, value }) => !isDeleted && value === null)) {
    return null;
  }

  const conditions = keys.map(({ key, modRevision }) => `mod(${goText(atob(key))}) = "${modRevision}"`);
  const operations = keys.map(({ key, value, lease, isDeleted }) => {
    const leased = lease === '0' ? '' : ` --lease=${hex(lease)}`;
    const name = goText(atob(key));
    return isDeleted ? `del -- ${name}` : `put${leased} -- ${name} ${goText(atob(value ?? ''))}`;
  });
  const line = transaction(conditions, operations, comment);
  return line.length > lineBytesMax ? null : line;
}

/**
 * Quotes a prefix for PowerShell. Unless the prefix is a folder, the module needs a * after it.
 * @param {string} bytes
 */
export function powershellPrefix(bytes) {
  const exact = bytes.replace(/[*?]/g, '`$&');
  return powershellText(bytes.endsWith('/') ? exact : `${exact}*`);
}

/** Quotes one key for a cmdlet that would take a wildcard or a final slash for several keys. @param {string} bytes */
export function powershellKey(bytes) {
  return powershellText(bytes.replace(/[*?]|\/$/g, '`$&'));
}

/**
 * Saves all keys in a folder to a file. secrets is "Include" or "Exclude"; empty if there are none.
 * @type {(folder: string, file: string, secrets: string) => Commands}
 */
export function exportLines(folder, file, secrets) {
  const prefix = folder === '' ? '' : ` -Prefix ${powershellText(folder.replace(/[*?]/g, '`$&'))}`;
  return { powershell: `Export-KvKey ${powershellText(file)}${prefix}${secrets && ` -${secrets}Secrets`}` };
}

/**
 * Undoes the changes since a revision. secrets is "Include" or "Exclude"; empty if no secret differs.
 * @type {(folder: string, revision: number, secrets: string) => Commands}
 */
export function restoreFolderLines(folder, revision, secrets) {
  const command = `Restore-KvKey ${powershellPrefix(folder)} -Prefix -Revision ${revision}`;
  return { powershell: command + (secrets && ` -${secrets}Secrets`) };
}

/**
 * Undoes one change from the list of a folder.
 * @type {(folder: string, revision: number, isForced: boolean) => Commands}
 */
export function undoLines(folder, revision, isForced) {
  const change = `Get-KvChange ${powershellPrefix(folder)} | Where-Object Revision -EQ ${revision}`;
  return { powershell: `${change} | Select-Object -First 1 | Undo-KvChange${isForced ? ' -Force' : ''}` };
}

/** Deletes all keys with a prefix. @type {(prefix: string, comment: string) => Commands} */
export function deleteFolderLines(prefix, comment) {
  return {
    kvctl: withArguments(`del --prefix${commented(comment)}`, [prefix]),
    powershell: `Remove-KvKey ${powershellPrefix(prefix)} -Prefix`,
  };
}

/**
 * Creates a transaction, the only conditional write in kvctl. It is read from standard input.
 * @type {(conditions: string[], operations: string[], comment?: string) => string}
 */
function transaction(conditions, operations, comment) {
  const lines = [...conditions, '', ...operations, '', ''];
  return `printf '%s\\n' ${lines.map(line => `'${line}'`).join(' ')} | ${kvctl(`txn${commented(comment)}`)}`;
}

/** Quotes text like Go, for use within shell quotes. @param {string} bytes */
function goText(bytes) {
  return `"${escaped(bytes, '"').replaceAll("'", escapeByte(0x27))}"`;
}

/**
 * Escapes a quote, backslashes, and everything that is not visible text.
 * @type {(bytes: string, quote: string) => string}
 */
function escaped(bytes, quote) {
  const parts = [...characters(bytes)].map(({ text, byte }) => {
    if (text === undefined) {
      return escapeByte(byte);
    }

    if (isOdd(text)) {
      return [...new TextEncoder().encode(text)].map(escapeByte).join('');
    }

    return text === quote || text === '\\' ? `\\${text}` : text;
  });
  return parts.join('');
}

/** @param {number} byte */
function escapeByte(byte) {
  return `\\x${byte.toString(16).padStart(2, '0')}`;
}
