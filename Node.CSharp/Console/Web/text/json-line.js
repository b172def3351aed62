// Finds the line of the first error in JSON, which browsers name only for some errors.

const space = /[ \t\r\n]*/y;

/** Strings are scanned separately, because a pattern for a long one would overflow the stack. */
const scalar = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null/y;
const plain = /[^"\\\0-\x1f]*/y;
const escaped = /\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4})/y;

/** The text must be invalid. @param {string} text */
export function lineOfJsonError(text) {
  /** The closing brackets of the open objects and arrays. @type {string[]} */
  const closers = [];
  let at = 0;
  while (readValue() && readSeparator()) {
    // Each round reads the start of a value, and everything up to the next one.
  }

  return text.slice(0, Math.min(at, text.trimEnd().length)).split('\n').length;

  /** @param {RegExp} pattern */
  function skip(pattern) {
    pattern.lastIndex = at;
    const isMatch = pattern.test(text);
    at = isMatch ? pattern.lastIndex : at;
    return isMatch;
  }

  /** @param {string} character */
  function take(character) {
    skip(space);
    const isMatch = text[at] === character;
    at += isMatch ? 1 : 0;
    return isMatch;
  }

  function readString() {
    if (!take('"')) {
      return false;
    }

    do {
      skip(plain);
    } while (skip(escaped));
    return text[at] === '"' && take('"');
  }

  function readName() {
    return closers.at(-1) !== '}' || (readString() && take(':'));
  }

  /** Enters objects and arrays up to their first scalar or empty value, and reads that. */
  function readValue() {
    while (take('{') || take('[')) {
      const closer = text[at - 1] === '{' ? '}' : ']';
      if (take(closer)) {
        return true;
      }

      closers.push(closer);
      if (!readName()) {
        return false;
      }
    }

    return text[at] === '"' ? readString() : skip(scalar);
  }

  function readSeparator() {
    while (take(closers.at(-1) ?? '')) {
      closers.pop();
    }

    return closers.length > 0 && take(',') && readName();
  }
}
