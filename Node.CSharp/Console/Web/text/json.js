// Checks and lays out JSON. Numbers keep their original notation.

/** Splits JSON into strings, literals and punctuation. */
const token = /"(?:[^"\\]|\\.)*"|[^\s"{}[\],:]+|[{}[\],:]/g;

/**
 * The last formatted texts. While a user edits a large value, the old one is needed again and again.
 * @type {Map<string, string | null>}
 */
const formatted = new Map();

/** Explains why a text is not valid JSON; null if it is. @param {string} text */
export function jsonError(text) {
  try {
    JSON.parse(text);
    return null;
  } catch (error) {
    return /** @type {SyntaxError} */ (error).message;
  }
}

/** Whether a text is a JSON object or array. @param {string} text */
export function isJson(text) {
  return /^\s*[[{]/.test(text) && jsonError(text) === null;
}

/** Formats a JSON object or array; null for any other text. @param {string} text */
export function formatJson(text) {
  let result = formatted.get(text);
  if (result === undefined) {
    const parts = isJson(text) ? layOut(text) : null;
    result = parts?.map(({ space, part }) => space + part).join('') ?? null;
  }

  formatted.delete(text);
  formatted.set(text, result);
  for (const oldest of [...formatted.keys()].slice(0, -3)) {
    formatted.delete(oldest);
  }

  return result;
}

/**
 * Returns the parts of JSON with the space before each. Stops after a number of characters.
 * @type {(text: string, lengthMax?: number) => { space: string, part: string, isName: boolean }[]}
 */
export function layOut(text, lengthMax = Number.POSITIVE_INFINITY) {
  const parts = [];
  const tokens = text.match(token) ?? [];
  let [indent, length] = [0, 0];
  for (let at = 0; at < tokens.length && length < lengthMax; at++) {
    const [previous, part] = [tokens[at - 1] ?? '', tokens[at]];
    const isEnd = part === '}' || part === ']';
    const isFirst = previous === '{' || previous === '[';
    indent -= isEnd ? 1 : 0;
    let space = previous === ':' ? ' ' : '';
    if (isEnd !== isFirst || previous === ',') {
      space = `\n${'  '.repeat(indent)}`;
    }

    indent += part === '{' || part === '[' ? 1 : 0;
    length += space.length + part.length;
    parts.push({ space, part, isName: tokens[at + 1] === ':' });
  }

  return parts;
}
