// Finds the lines that differ between two texts.

/** The sign is " ", "-", "+", or "…" for lines that are left out. @typedef {{ sign: string, text: string }} Line */

/** Number of unchanged lines around each change. */
const context = 3;

/** Maximum number of line pairs to compare. Beyond it, everything between the first and the last change is replaced. */
const pairsMax = 4_000_000;

/** @type {(lines: string[], sign: string) => Line[]} */
const signed = (lines, sign) => lines.map(text => ({ sign, text }));

/** Returns all lines of both texts in order. @type {(before: string[], after: string[]) => Line[]} */
export function compareLines(before, after) {
  let start = 0;
  while (start < before.length && start < after.length && before[start] === after[start]) {
    start++;
  }

  let end = 0;
  while (end < before.length - start && end < after.length - start && before.at(-1 - end) === after.at(-1 - end)) {
    end++;
  }

  return [
    ...signed(before.slice(0, start), ' '),
    ...compareMiddle(before.slice(start, before.length - end), after.slice(start, after.length - end)),
    ...signed(before.slice(before.length - end), ' '),
  ];
}

/** Finds the longest common subsequence of lines. @type {(before: string[], after: string[]) => Line[]} */
function compareMiddle(before, after) {
  if (before.length * after.length > pairsMax) {
    return [...signed(before, '-'), ...signed(after, '+')];
  }

  const width = after.length + 1;
  const lengths = new Uint32Array((before.length + 1) * width);
  for (let i = before.length - 1; i >= 0; i--) {
    for (let j = after.length - 1; j >= 0; j--) {
      lengths[i * width + j] =
        before[i] === after[j]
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
    } else if (
      j === after.length ||
      (i < before.length && lengths[(i + 1) * width + j] >= lengths[i * width + j + 1])
    ) {
      found.push({ sign: '-', text: before[i++] });
    } else {
      found.push({ sign: '+', text: after[j++] });
    }
  }

  return found;
}

/** Replaces long unchanged parts. @type {(lines: Line[]) => Line[]} */
export function withContext(lines) {
  const near = new Set();
  lines.forEach(({ sign }, at) => {
    for (let other = at - context; sign !== ' ' && other <= at + context; other++) {
      near.add(other);
    }
  });
  return lines.flatMap((line, at) => {
    const gap = near.has(at - 1) ? [{ sign: '…', text: '' }] : [];
    return near.has(at) ? [line] : gap;
  });
}
