// Shows how two values differ.

import { isSecret, readKey } from '../api/keys.js';
import { useData } from '../api/use-data.js';
import { useMemo } from '../lib/preact.hooks.js';
import { utf8 } from '../text/bytes.js';
import { compareLines, withContext } from '../text/diff.js';
import { showCount, showListedSize } from '../text/format.js';
import { formatJson } from '../text/json.js';
import { html } from './html.js';
import { badge, labelled, labelledText, muted } from './labels.js';
import { loaded } from './loaded.js';
import { Value } from './value.js';

/** @import { ChangedKey } from '../api/types.js' */
/** @import { Content } from './html.js' */

/**
 * With the revision null, the key is missing.
 * @typedef {{ heading: string, revision: number | null, missing: string }} KeyState
 */

/** Maximum number of lines to show. */
const shownMax = 500;

/** @type {Record<string, string>} */
const lineClasses = { '+': 'added', '-': 'removed', '…': 'muted' };

/** Lists the changed lines. @param {{ before: string, after: string }} props */
export function Changes({ before, after }) {
  return useMemo(() => showChanges(before, after), [before, after]);
}

/** @type {(text: string) => Content} */
const remark = text => html`<p class="muted">${text}</p>`;

/** @type {(before: string, after: string) => Content} */
function showChanges(before, after) {
  if (before === after) {
    return remark('No changes.');
  }

  if (isSecret(before) || isSecret(after)) {
    return remark(
      isSecret(before) && isSecret(after) ? 'The secret has changed.' : 'Only one of the values is a secret.',
    );
  }

  const [old, now] = [utf8(before), utf8(after)];
  if (old === null || now === null) {
    return remark('The values differ, but not both are text.');
  }

  // JSON is compared in the same format, so that only changes of its content count.
  const [oldJson, newJson] = [formatJson(old), formatJson(now)];
  const texts = oldJson && newJson && oldJson !== newJson ? [oldJson, newJson] : [old, now];
  const [oldLines, newLines] = texts.map(text => text.split(/\r\n|\r|\n/));
  const lines = withContext(compareLines(oldLines, newLines));
  const rest = lines.slice(shownMax).filter(({ sign }) => '+-'.includes(sign)).length;
  return html`
    <div class="diff" tabindex="0" role="region" aria-label="Changes">
      ${lines.length === 0 && remark('Only line endings or white space differ.')}
      ${rest > 0 && remark(`The last ${showCount(rest, 'changed line')} cannot be shown.`)}
      ${lines.slice(0, shownMax).map(
        ({ sign, text }) => html`
        <div class=${lineClasses[sign]}>${sign} ${labelledText(text)}</div>`,
      )}
    </div>`;
}

/**
 * The name of a key in a list. A long name loses its beginning, which its neighbors share.
 * @type {(key: string) => Content}
 */
export const listedName = key => html`<span class="name">${labelled(atob(key))}</span>`;

/** Describes a key with its states before and after a change. @param {ChangedKey} changed */
export function showChangedKey({ key, before, after }) {
  const kinds = [!before && badge('added', 'good'), !after && badge('deleted', 'bad'), badge('changed')];
  const sizes = [before, after].flatMap(row => (row ? [showListedSize(row)] : []));
  return [kinds.find(Boolean), listedName(key), muted(sizes.join(' → '))];
}

/** Shows a key at two revisions. @type {(key: string, from: number, to: number) => Content} */
export function showBoth(key, from, to) {
  const missing = 'The key did not exist.';
  return showStates(
    key,
    [from, to].map(revision => ({ heading: `Revision ${revision}`, revision, missing })),
  );
}

/** @type {(key: string, states: KeyState[]) => Content} */
export const showStates = (key, states) => html`<${KeyStates} name=${key} states=${states} />`;

/** @param {{ name: string, states: KeyState[] }} props */
function KeyStates({ name, states }) {
  /** @param {{ signal: AbortSignal }} reading */
  const read = ({ signal }) =>
    Promise.all(
      states.map(async state => ({
        ...state,
        row: state.revision ? (await readKey(name, state.revision, signal)).row : null,
      })),
    );
  // The later revision moves on while a comparison with the present is open. Each value keeps its own heading.
  const data = useData(read, [name, states[0].revision], { refreshOn: [states[1].revision] });
  return [
    html`<h2 class="key">${labelled(name)}</h2>`,
    loaded(data, { isPart: true }, ([first, second]) => [
      first.row && second.row && html`<${Changes} before=${first.row.value} after=${second.row.value} />`,
      [first, second].map(
        ({ heading, missing, row }) => html`
          <section>
            <h3>${heading}</h3>
            ${row ? html`<${Value} bytes=${row.value} label="Value (${heading})" />` : remark(missing)}
          </section>`,
      ),
    ]),
  ];
}
