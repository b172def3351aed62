// Keys and values can contain any bytes. In this code they are strings with one character per byte, like the result of
// atob(). Such strings sort in the same order as keys in the node, and are easy to cut and join. utf8() and pieces()
// convert them for display.

const strict = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

const odd = /[\p{Cc}\p{Cf}\p{Co}\p{Cn}\p{Zl}\p{Zp}\ufffd]/u;

/**
 * Whether a character is invisible or changes the text direction. Such characters are displayed by their number.
 * @param {string} character
 */
export function isOdd(character) {
  return odd.test(character);
}

/** Replaces such characters in JSON with escape sequences, which does not change its meaning. @param {string} json */
export function withoutOdd(json) {
  return json.replace(new RegExp(odd, 'gu'), character =>
    Array.from(
      { length: character.length },
      (_, at) => `\\u${character.charCodeAt(at).toString(16).padStart(4, '0')}`,
    ).join(''),
  );
}

/** Encodes text as bytes. @param {string} text */
export function fromText(text) {
  return fromArray(new TextEncoder().encode(text));
}

/** @param {Uint8Array} array */
export function fromArray(array) {
  let bytes = '';
  // Convert in pieces, because each byte becomes an argument.
  for (let start = 0; start < array.length; start += 8_192) {
    bytes += Reflect.apply(String.fromCharCode, null, array.subarray(start, start + 8_192));
  }

  return bytes;
}

/** @param {string} bytes */
export function toArray(bytes) {
  // This runs for every byte of large values, where Uint8Array.from() would take ten times as long.
  const array = new Uint8Array(bytes.length);
  for (let at = 0; at < bytes.length; at++) {
    array[at] = bytes.charCodeAt(at);
  }

  return array;
}

/** Decodes bytes as text; null if they are not valid UTF-8. @param {string} bytes */
export function utf8(bytes) {
  try {
    return strict.decode(toArray(bytes));
  } catch {
    return null;
  }
}

/**
 * Splits bytes into parts that can be displayed directly and parts that need escaping: [{ text, isEscaped }]. Escaped
 * parts are "\x00" for a byte that is not text, and "\u202e" for an invisible character.
 * @type {(bytes: string, keepsLines?: boolean) => { text: string, isEscaped: boolean }[]}
 */
export function pieces(bytes, keepsLines = false) {
  // Most names and values need no escapes.
  if (/^[ -~]+$/.test(bytes)) {
    return [{ text: bytes, isEscaped: false }];
  }

  /** @type {ReturnType<typeof pieces>} */
  const found = [];
  /** @type {(text: string, isEscaped: boolean) => void} */
  const add = (text, isEscaped) => {
    const last = found.at(-1);
    if (last?.isEscaped === isEscaped) {
      last.text += text;
    } else {
      found.push({ text, isEscaped });
    }
  };

  for (const part of characters(bytes)) {
    if (part.byte !== undefined) {
      add(`\\x${part.byte.toString(16).padStart(2, '0')}`, true);
    } else if (isOdd(part.text) && !(keepsLines && /[\n\t]/.test(part.text))) {
      const code = part.text.codePointAt(0) ?? 0;
      add(code > 0xffff ? `\\u{${code.toString(16)}}` : `\\u${code.toString(16).padStart(4, '0')}`, true);
    } else {
      add(part.text, false);
    }
  }

  return found;
}

/**
 * Splits bytes into valid characters and single invalid bytes: { text } or { byte }.
 * @type {(bytes: string) => Generator<{ text: string, byte?: undefined } | { text?: undefined, byte: number }>}
 */
export function* characters(bytes) {
  const text = utf8(bytes);
  if (text !== null) {
    for (const character of text) {
      yield { text: character };
    }

    return;
  }

  for (let at = 0; at < bytes.length;) {
    const length = sequenceLength(bytes, at);
    const character = length === 0 ? null : utf8(bytes.slice(at, at + length));
    yield character === null ? { byte: bytes.charCodeAt(at) } : { text: character };
    at += character === null ? 1 : length;
  }
}

/** Formats bytes as a single line of text, for titles and labels. @param {string} bytes */
export function label(bytes) {
  return pieces(bytes)
    .map(piece => piece.text)
    .join('');
}

/** Returns the range of all keys with a prefix, in Base64 for the API. @param {string} prefix */
export function interval(prefix) {
  return { key: btoa(prefix || '\0'), range_end: btoa(after(prefix)) };
}

/** Returns the first key after all keys with a prefix; "\0" if there is none. @param {string} prefix */
export function after(prefix) {
  let length = prefix.length;
  while (length > 0 && prefix.charCodeAt(length - 1) === 0xff) {
    length--;
  }

  return length === 0 ? '\0' : prefix.slice(0, length - 1) + String.fromCharCode(prefix.charCodeAt(length - 1) + 1);
}

/** Encodes bytes for a URL, as text if possible. @type {(name: string, bytes: string) => [string, string]} */
export function toParameter(name, bytes) {
  const text = utf8(bytes);
  return text === null ? [`${name}64`, btoa(bytes)] : [name, text];
}

/** @type {(parameters: URLSearchParams, name: string) => string | null} */
export function fromParameter(parameters, name) {
  const [encoded, text] = [parameters.get(`${name}64`), parameters.get(name)];
  if (encoded === null) {
    return text === null ? null : fromText(text);
  }

  try {
    return atob(encoded);
  } catch {
    return null;
  }
}

/**
 * Returns the length of the UTF-8 character that starts with this byte; 0 if none does.
 * @type {(bytes: string, at: number) => number}
 */
function sequenceLength(bytes, at) {
  const lead = bytes.charCodeAt(at);
  return [1, 0, 2, 3, 4][[0x80, 0xc2, 0xe0, 0xf0, 0xf5].findIndex(limit => lead < limit)] ?? 0;
}

/** Returns the range of a prefix for the console's own requests. @param {string} prefix */
export function scope(prefix) {
  const { key, range_end: rangeEnd } = interval(prefix);
  return { key, rangeEnd };
}
