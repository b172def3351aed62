// Creates commands for kvctl in a Unix shell and for PowerShell with the module Kv. Quoting preserves all bytes of
// keys and values.

import { principal, settings, user } from './api.js';
import { characters, fromText, isOdd, utf8 } from './bytes.js';

/** Larger values are read from a file. */
const lineBytesMax = 4_000;

/** Starts a kvctl command for this node and the signed-in user. Without a domain account, kvctl asks for the password. */
export function kvctl(command, endpoint = location.origin) {
  const login = user() === null ? '' : `${principal() === null ? '' : ' --identity=kerberos'} --user=${shellWord(fromText(user()))}`;
  return `kvctl --endpoints=${shellWord(fromText(endpoint))}${authority(endpoint, ' --cacert=')}${login} ${command}`;
}

/** Adds names or keys to a kvctl command. Returns null for a zero byte, at which the shell would cut the argument. */
export function withArguments(command, words, end = '') {
  return words.some(word => word.includes('\0')) ? null : kvctl(`${command} -- ${words.map(shellWord).join(' ')}${end}`);
}

/** Connects to this node in PowerShell before a command. */
export function connected(command) {
  const login = user() === null ? ''
    : ` ${principal() === null ? '-Credential' : '-UseDefaultCredentials -User'} ${powershellText(fromText(user()))}`;
  return `Connect-KvCluster ${powershellText(fromText(location.origin))}${authority(location.origin, ' -CACertificateFile ')}${login}; ${command}`;
}

function authority(endpoint, flag) {
  return settings.hasAuthority && endpoint.startsWith('https:') ? `${flag}ca.crt` : '';
}

/** Returns the flag for the comment of a change; empty without one. */
function commented(comment) {
  return comment ? ` --comment=${shellWord(comment)}` : '';
}

/** Lease IDs in hexadecimal, as in kvctl. */
export function hex(id) {
  return BigInt(id).toString(16);
}

/** Quotes an argument for a Unix shell. */
export function shellWord(bytes) {
  const text = utf8(bytes);
  return text === null || isOdd(text)
    ? `$'${[...characters(bytes)].map(({ text, byte }) => text === undefined ? escapeByte(byte)
      : isOdd(text) ? [...new TextEncoder().encode(text)].map(escapeByte).join('')
      : text.replace(/['\\]/, '\\$&')).join('')}'`
    : /^[\w./:@%+=-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}

/** Quotes text for PowerShell. Invalid UTF-8 is converted like in the module, to one character per byte. */
export function powershellText(bytes) {
  const parts = [];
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

    const code = text?.codePointAt(0) ?? 0xdc00 + byte;
    parts.push(code > 0xffff ? `[char]::ConvertFromUtf32(${code})` : `[char]${code}`);
  }

  if (plain !== null || parts.length === 0) {
    parts.push(`'${plain ?? ''}'`);
  }

  return parts.length === 1 ? parts[0] : `(${parts.join(' + ')})`;
}

/** Writes a key only if it has not changed. */
export function putLines(key, value, lease, modRevision, comment) {
  const isLong = value.length > lineBytesMax;
  const leased = lease === '0' ? '' : ` --lease=${hex(lease)}`;
  return {
    kvctl: isLong
      ? withArguments(`put${leased}${commented(comment)}`, [key], ' <value.bin')
      : transaction([`mod(${goText(key)}) = "${modRevision}"`], [`put${leased} -- ${goText(key)} ${goText(value)}`], comment),
    powershell: `Set-KvKey ${powershellText(key)} ${isLong ? '([IO.File]::ReadAllBytes("$PWD/value.bin"))' : powershellText(value)}`
      + `${lease === '0' ? '' : ` -LeaseId 0x${hex(lease)}`} -IfModRevision ${modRevision}`,
  };
}

/** Writes a secret. The commands never contain it: they prompt for a line, and read other values from a file. */
export function putSecretLines(key, { isText, isLine }, lease, modRevision, comment) {
  const leased = lease === '0' ? '' : ` --lease=${hex(lease)}`;
  const file = `([IO.File]::ReadAll${isText ? 'Text' : 'Bytes'}("$PWD/value.bin")) -Secret`;
  return {
    kvctl: withArguments(`secret put${isText ? '' : ' --bytes'}${leased}${commented(comment)}`, [key], isLine ? '' : ' <value.bin'),
    powershell: `Set-KvKey ${powershellText(key)} ${isLine ? '(Read-Host -AsSecureString)' : file}`
      + `${lease === '0' ? '' : ` -LeaseId 0x${hex(lease)}`} -IfModRevision ${modRevision}`,
  };
}

/** A command cannot contain the reference of an earlier version, so it names the revision. */
export function restoreSecretLines(key, revision) {
  return { powershell: `Restore-KvKey ${powershellKey(key)} -Revision ${revision}` };
}

export function clearSecretLines(key) {
  return { kvctl: withArguments('secret clear', [key]), powershell: `Clear-KvSecret ${powershellText(key)}` };
}

/** Deletes the key of a lock. kvctl spares a key that has been created again, and PowerShell asks first. */
export function releaseLines(name, key, createRevision) {
  return {
    kvctl: transaction([`create(${goText(key)}) = "${createRevision}"`], [`del -- ${goText(key)}`]),
    powershell: `Get-KvLock ${powershellText(name)} | Where-Object Key -CEQ ${powershellText(key)} | Unlock-KvResource`,
  };
}

/** Deletes a key only if it has not changed. */
export function deleteLines(key, modRevision, comment) {
  return {
    kvctl: transaction([`mod(${goText(key)}) = "${modRevision}"`], [`del -- ${goText(key)}`], comment),
    powershell: `Invoke-KvTransaction -If (New-KvCompare ${powershellKey(key)} -ModRevision ${modRevision})`
      + ` -Then (New-KvOperation Remove ${powershellKey(key)})`,
  };
}

/** Copies or renames a key or a folder. kvctl has no command for it, but its transactions can do it for a few keys. */
export function copyLines(from, to, previewed, { isFolder, isMove, comment }) {
  const names = [from, to].map(isFolder ? powershellPrefix : powershellText).join(' ');
  const flags = (isFolder ? ' -Prefix' : '') + (previewed.changed > 0 ? ' -Force' : '');
  return {
    kvctl: plannedTransaction(previewed, comment),
    powershell: `${isMove ? 'Rename' : 'Copy'}-KvKey ${names}${flags}`,
  };
}

/** Returns null if the change is too large for a command line. */
function plannedTransaction({ keys }, comment) {
  if (keys.some(({ isDeleted, value }) => !isDeleted && value === null)) {
    return null;
  }

  const conditions = keys.map(({ key, modRevision }) => `mod(${goText(atob(key))}) = "${modRevision}"`);
  const operations = keys.map(({ key, value, lease, isDeleted }) => {
    const leased = lease === '0' ? '' : ` --lease=${hex(lease)}`;
    const name = goText(atob(key));
    return isDeleted ? `del -- ${name}` : `put${leased} -- ${name} ${goText(atob(value))}`;
  });
  const line = transaction(conditions, operations, comment);
  return line.length > lineBytesMax ? null : line;
}

/** Quotes a prefix for PowerShell. Unless the prefix is a folder, the module needs a * after it. */
export function powershellPrefix(bytes) {
  const exact = bytes.replace(/[*?]/g, '`$&');
  return powershellText(bytes.endsWith('/') ? exact : `${exact}*`);
}

/** Quotes one key for a cmdlet that would take a wildcard or a final slash for several keys. */
export function powershellKey(bytes) {
  return powershellText(bytes.replace(/[*?]|\/$/g, '`$&'));
}

/** Saves all keys in a folder to a file. secrets is "Include" or "Exclude"; empty if there are none. */
export function exportLines(folder, file, secrets) {
  const prefix = folder === '' ? '' : ` -Prefix ${powershellText(folder.replace(/[*?]/g, '`$&'))}`;
  return { powershell: `Export-KvKey ${powershellText(file)}${prefix}${secrets && ` -${secrets}Secrets`}` };
}

/** Undoes the changes since a revision. secrets is "Include" or "Exclude"; empty if no secret differs. */
export function restoreFolderLines(folder, revision, secrets) {
  const command = `Restore-KvKey ${powershellPrefix(folder)} -Prefix -Revision ${revision}`;
  return { powershell: command + (secrets && ` -${secrets}Secrets`) };
}

/** Undoes one change from the list of a folder. */
export function undoLines(folder, revision, isForced) {
  const change = `Get-KvChange ${powershellPrefix(folder)} | Where-Object Revision -EQ ${revision} | Select-Object -First 1`;
  return { powershell: `${change} | Undo-KvChange${isForced ? ' -Force' : ''}` };
}

/** Deletes all keys with a prefix. */
export function deleteFolderLines(prefix, comment) {
  return {
    kvctl: withArguments(`del --prefix${commented(comment)}`, [prefix]),
    powershell: `Remove-KvKey ${powershellPrefix(prefix)} -Prefix`,
  };
}

/** Creates a transaction, the only conditional write in kvctl. It is read from standard input. */
function transaction(conditions, operations, comment) {
  const lines = [...conditions, '', ...operations, '', ''];
  return `printf '%s\\n' ${lines.map(line => `'${line}'`).join(' ')} | ${kvctl(`txn${commented(comment)}`)}`;
}

/** Quotes text like Go, for use within shell quotes. */
function goText(bytes) {
  return `"${[...characters(bytes)].map(({ text, byte }) => text === undefined ? escapeByte(byte)
    : isOdd(text) || text === "'" ? [...new TextEncoder().encode(text)].map(escapeByte).join('')
    : text.replace(/["\\]/, '\\$&')).join('')}"`;
}

function escapeByte(byte) {
  return `\\x${byte.toString(16).padStart(2, '0')}`;
}
