// The file format of Export-KvKey, with one JSON object per line: a header, the keys, and their number. Text is stored as
// "key" and "value", and other bytes as Base64 in "keyBytes" and "valueBytes". A secret has "secret" or "secretBytes"
// and "type" instead of a value, so that a reader without secrets refuses the file.

import { fromText, utf8 } from './bytes.js';

const format = 'kv-export';

/** The header. The folder is the prefix that was exported; Export-KvKey does not write it. */
export function headerLine(revision, folder) {
  return line({ format, version: 1, revision, ...bytesOf('folder', folder) });
}

/** Only a secret has a type. */
export function keyLine(key, { value, type }) {
  const content = type === undefined ? bytesOf('value', value) : { ...bytesOf('secret', value), type };
  return line({ ...bytesOf('key', key), ...content });
}

export function footerLine(count) {
  return line({ count });
}

/**
 * Reads a file: { folder, rows: [{ key, value, secretType }] }. The folder is null if the file does not name it. Also accepts files that
 * an editor has saved with another encoding or other line endings.
 * @throws an Error that names the line
 */
export function readKeyFile(bytes) {
  const lines = decode(bytes).split(/\r?\n/);
  while (lines.at(-1) === '') {
    lines.pop();
  }

  const header = parse(lines, 0);
  if (header?.format !== format || header.version !== 1) {
    throw new Error('This is not a file from this console or Export-KvKey. Import-KvKey also reads JSON, YAML, TOML, CSV and .env files.');
  }

  const rows = lines.slice(1, -1).map((_, at) => {
    const item = parse(lines, at + 1);
    const field = name => read(item, name, at + 2);
    return (item?.secret ?? item?.secretBytes) === undefined
      ? { key: field('key'), value: field('value') }
      : { key: field('key'), value: field('secret'), secretType: utf8(field('type')) ?? 'bytes' };
  });
  if (parse(lines, lines.length - 1)?.count !== rows.length) {
    throw new Error(`Line ${lines.length}: the file is incomplete: its last line must contain the number of keys.`);
  }

  const seen = new Map();
  rows.forEach(({ key }, at) => {
    if (seen.has(key)) {
      throw new Error(`Line ${at + 2}: the key is also on line ${seen.get(key)}.`);
    }

    seen.set(key, at + 2);
  });
  return { folder: 'folder' in header || 'folderBytes' in header ? read(header, 'folder', 1) : null, rows };
}

function line(item) {
  return `${JSON.stringify(item)}\n`;
}

function bytesOf(name, bytes) {
  const text = utf8(bytes);
  return text === null ? { [`${name}Bytes`]: btoa(bytes) } : { [name]: text };
}

function read(item, name, number) {
  if (typeof item?.[name] === 'string') {
    return fromText(item[name]);
  }

  try {
    return atob(item[`${name}Bytes`].toString());
  } catch {
    throw new Error(`Line ${number}: “${name}” is missing or invalid.`);
  }
}

function parse(lines, at) {
  try {
    return JSON.parse(lines[at] ?? '');
  } catch (error) {
    if (at === 0) {
      return null;
    }

    // The parser's message quotes a part of the line.
    throw new Error(`Line ${at + 1}: ${/"secret(Bytes)?"\s*:/.test(lines[at]) ? 'invalid JSON' : error.message}`);
  }
}

/** Decodes text in UTF-8, or in UTF-16 with a byte order mark, as Windows PowerShell writes it. */
function decode(bytes) {
  const encoding = bytes[0] === 0xff && bytes[1] === 0xfe ? 'utf-16le' : bytes[0] === 0xfe && bytes[1] === 0xff ? 'utf-16be' : 'utf-8';
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    throw new Error('This file is not text.');
  }
}
