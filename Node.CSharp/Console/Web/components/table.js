// A table that adapts to narrow screens, where each cell is a line with its heading.

import { useRef } from '../lib/preact.hooks.js';
import { html } from './html.js';

/** @import { Content } from './html.js' */

/**
 * A row with a note has that text across all columns.
 * @typedef {{ id: string | number, cells?: Content[], note?: string }} TableRow
 */

/**
 * The heading "Actions" is only for screen readers.
 * @param {{ caption: string, headings: string[], rows: TableRow[], look?: string }} props
 */
export function Table({ caption, headings, rows, look = '' }) {
  const heading = (/** @type {string} */ text) =>
    html`<th scope="col" data-heading=${text}>${
      text === 'Actions'
        ? html`
      <span class="unseen">${text}</span>`
        : text
    }</th>`;
  /** @param {TableRow} row */
  const cellsOf = ({ cells = [], note }) =>
    note
      ? html`<td colspan=${headings.length} class="muted">${note}</td>`
      : headings.map((text, at) => html`<td data-heading=${text}><div>${cells[at]}</div></td>`);
  return html`
    <div class="scroll ${look}" tabindex="0" role="region" aria-label=${caption}>
      <table>
        <thead><tr>${headings.map(heading)}</tr></thead>
        <tbody>${useStableOrder(rows).map(row => html`<tr key=${row.id}>${cellsOf(row)}</tr>`)}</tbody>
      </table>
    </div>`;
}

/**
 * The rows that are already shown keep their order, so that none changes places with another under the pointer. A new
 * row follows the one before it in the list.
 * @param {TableRow[]} rows
 */
function useStableOrder(rows) {
  const shown = useRef(/** @type {TableRow['id'][]} */ ([]));
  /** Each shown row with the new rows after it. @type {Map<TableRow['id'], TableRow[]>} */
  const runs = new Map(shown.current.map(id => [id, []]));
  /** @type {TableRow[]} */
  const leading = [];
  let run = leading;
  for (const row of rows) {
    run = runs.get(row.id) ?? run;
    run.push(row);
  }

  const ordered = [leading, ...runs.values()].flat();
  shown.current = ordered.map(row => row.id);
  return ordered;
}
