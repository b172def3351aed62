// Recognizes and highlights YAML. The node checks it, because it has a parser.

/** A line with a key, or with an item of a list: indentation and dashes, key, colon, rest. */
const entry = /^(\s*(?:- +)*)((?:"(?:[^"\\]|\\.)*"|'[^']*'|[^\s#"'[{&*!|>%@`-][^#]*?|-[^\s#][^#]*?))(:)(?=\s|$)(.*)$/;

/** The start of a text whose lines follow. */
const block = /(^|[:\s-])[|>][+-]?\d?\s*(#.*)?$/;

/** A part of a text, and its class. @typedef {{ text: string, kind?: string }} Piece */

/** Whether a text is probably YAML, and not just a sentence with a colon. @param {string} text */
export function looksLikeYaml(text) {
  const lines = text.slice(0, 10_000).split(/\r?\n/);
  const filled = lines.filter(line => /^\s*[^#\s]/.test(line));
  const fits = (/** @type {string} */ line) => /^(\s|- |-$|\.\.\.|---)/.test(line) || entry.test(line);
  return /^---(\s|$)/.test(text) || (filled.length > 1 && filled.every(fits));
}

/** The pieces together are exactly the text. @type {(text: string) => Piece[]} */
export function highlightYaml(text) {
  /** The indentation of the line that has started a text of several lines. @type {number | null} */
  let inside = null;
  return text.split('\n').flatMap((line, at) => {
    const end = { text: at === 0 ? '' : '\n' };
    const indent = line.search(/\S/);
    if (inside !== null && (indent < 0 || indent > inside)) {
      return [end, { text: line, kind: 'string' }];
    }

    const [, start, key = '', colon = '', rest] = entry.exec(line) ?? /^(\s*(?:- +)*)/.exec(line) ?? [];
    inside = block.test(line) ? indent : null;
    return [
      end,
      { text: start },
      { text: key, kind: 'name' },
      { text: colon },
      ...scalar(rest ?? line.slice(start.length)),
    ];
  });
}

/** @type {(text: string) => Piece[]} */
function scalar(text) {
  const [, space, value, comment = ''] = /^(\s*)(.*?)((?:(?<=\s)|^)#.*)?$/s.exec(text) ?? [];
  return [{ text: space }, { text: value, kind: kindOf(value) }, { text: comment, kind: 'muted' }];
}

/** @param {string} value */
function kindOf(value) {
  if (/^(-?[\d.][\d.eE+_-]*|true|false|null|~)\s*$/i.test(value)) {
    return 'literal';
  }

  return /^(---|\.\.\.|[[{}\],|>&*!].*)?\s*$/.test(value) ? 'plain' : 'string';
}
