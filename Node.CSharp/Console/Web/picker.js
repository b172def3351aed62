// Shows the details of one item of a list, below that list.

import { explain } from './change.js';
import { fill, make } from './dom.js';

/**
 * Returns { element, button(item, content) }. A button calls show(place, item) for a new place in the element, so a late
 * response cannot replace a later one. The first item is selected at once.
 */
export function makePicker(show) {
  const element = make('div', { class: 'picked' });
  let pressed = null;
  return { element, button };

  function button(item, content) {
    const own = make('button', { type: 'button', class: 'plain', onclick: () => pick(own, item) }, content);
    if (pressed === null) {
      pick(own, item);
    }

    return own;
  }

  function pick(own, item) {
    pressed?.removeAttribute('aria-pressed');
    pressed = own;
    own.setAttribute('aria-pressed', 'true');
    const place = make('div');
    fill(element, place);
    show(place, item).catch(error => fill(place, make('p', { class: 'fault' }, explain(error))));
  }
}
