import { html } from '../../components/html.js';
import { useState } from '../../lib/preact.hooks.js';
import { showNumber } from '../../text/format.js';

/** @import { Content } from '../../components/html.js' */

/**
 * Lists the first of a number of keys. With showPicked(), the details of one follow the list.
 * @template Item
 * @param {{ label?: string, items: Item[], count?: number, showItem: (item: Item) => Content,
 *   showPicked?: (item: Item) => Content, children?: Content }} props
 */
export function Picker({ label = 'Resulting keys', items, count = items.length, showItem, showPicked, children }) {
  const [picked, setPicked] = useState(0);
  const lines = items.map((item, at) =>
    showPicked
      ? html`<button type="button" class="plain" aria-pressed=${at === picked || null}
        onClick=${() => setPicked(at)}>${showItem(item)}</button>`
      : html`<div>${showItem(item)}</div>`,
  );
  return html`
    <div class="planned">
      <ol class="differences" tabindex="0" aria-label=${label}>${lines.map(line => html`<li>${line}</li>`)}</ol>
      ${count > items.length && html`<p class="muted">and ${showNumber(count - items.length)} more</p>`}
      ${children}
    </div>
    ${
      showPicked &&
      picked < items.length &&
      html`
      <div class="picked" key=${picked}>${showPicked(items[picked])}</div>`
    }`;
}
