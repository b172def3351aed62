// Shows the lines that differ between two values.

import { fromText, labelled, utf8 } from './bytes.js';
import { make, showCount } from './dom.js';
import { formatJson, isSecret } from './value.js';

/** Number of unchanged lines around each change. */
const context = 3;

/** Maximum number of lines to show. */
const shownMax = 500;

/** Maximum number of line pairs to compare. Beyond it, everything between the first and the last change is replaced. */
const pairsMax = 4_000_000;

/** Creates a list of the changed lines. JSON is compared in the same format, so that only changes of its content count. */
export function showChanges(before, after) {
  if (before !== after && (isSecret(before) || isSecret(after))) {
    const text = isSecret(before) && isSecret(after) ? 'The secret has changed.' : 'Only one of the values is a secret.';
    return make('p', { class: 'muted' }, text);
  }

  const texts = [before, after].map(utf8);
  if (before === after || texts.includes(null)) {
    return make('p', { class: 'muted' }, before === after ? 'No changes.' : 'The values differ, but not both are text.');
  }

  const formatted = texts.map(formatJson);
  const lines = (formatted.includes(null) || formatted[0] === formatted[1] ? texts : formatted).map(text => text.split(/\r\n|\r|\n/));
  const changes = compareLines(...lines);
  const shown = withContext(changes);
  const rest = shown.slice(shownMax).filter(({ sign }) => '+-'.includes(sign)).length;
  return make('div', { class: 'diff', tabindex: 0, role: 'region', 'aria-label': 'Changes' },
    changes.every(({ sign }) => sign === ' ') && make('p', { class: 'muted' }, 'Only line endings or white space differ.'),
    rest > 0 && make('p', { class: 'muted' }, `The last ${showCount(rest, 'changed line')} cannot be shown.`),
    shown.slice(0, shownMax).map(({ sign, text }) =>
      make('div', { class: { '+': 'added', '-': 'removed', '…': 'muted' }[sign] }, `${sign} `, labelled(fromText(text)))));
}

/** Returns all lines of both texts in order: [{ sign: ' ', '-' or '+', text }]. */
export function compareLines(before, after) {
  let start = 0;
  while (start < before.length && start < after.length && before[start] === after[start]) {
    start++;
  }

  let end = 0;
  while (end < before.length - start && end < after.length - start && before.at(-1 - end) === after.at(-1 - end)) {
    end++;
  }

  const sign = (lines, mark) => lines.map(text => ({ sign: mark, text }));
  return [
    ...sign(before.slice(0, start), ' '),
    ...compareMiddle(before.slice(start, before.length - end), after.slice(start, after.length - end), sign),
    ...sign(before.slice(before.length - end), ' '),
  ];
}

/** Finds the longest common subsequence of lines. */
function compareMiddle(before, after, sign) {
  if (before.length * after.length > pairsMax) {
    return [...sign(before, '-'), ...sign(after, '+')];
  }

  const width = after.length + 1;
  const lengths = new Uint32Array((before.length + 1) * width);
  for (let i = before.length - 1; i >= 0; i--) {
    for (let j = after.length - 1; j >= 0; j--) {
      lengths[i * width + j] = before[i] === after[j]
        ? lengths[(i + 1) * width + j + 1] + 1
        : Math.max(lengths[(i + 1) * width + j], lengths[i * width + j + 1]);
    }
  }

  const found = [];
  let [i, j] = [0, 0];
  while (i < before.length || j < after.length) {
    if (i < before.length && j < after.length && before[i] === after[j]) {
      found.push({ sign: ' ', text: before[i++] });
      j++;
    } else if (j === after.length || (i < before.length && lengths[(i + 1) * width + j] >= lengths[i * width + j + 1])) {
      found.push({ sign: '-', text: before[i++] });
    } else {
      found.push({ sign: '+', text: after[j++] });
    }
  }

  return found;
}

/** Replaces long unchanged parts. */
function withContext(lines) {
  const near = new Set();
  lines.forEach(({ sign }, at) => {
    for (let other = at - context; sign !== ' ' && other <= at + context; other++) {
      near.add(other);
    }
  });
  return lines.flatMap((line, at) => near.has(at) ? [line] : near.has(at - 1) ? [{ sign: '…', text: '' }] : []);
}
