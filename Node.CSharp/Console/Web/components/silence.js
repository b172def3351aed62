// Reports an outage, or that the page is no longer live.

import { cluster, consoleOf, outage, ownName } from '../api/cluster.js';
import { useCounter, useStore } from '../api/store.js';
import { useLayoutEffect, useRef } from '../lib/preact.hooks.js';
import { html } from './html.js';
import { memberLink } from './labels.js';

/** @import { Content } from './html.js' */

export function Silence() {
  const state = useStore(cluster);
  const [, redraw] = useCounter();
  const shown = useRef(/** @type {Content} */ (null));
  useLayoutEffect(() => {
    const release = () => setTimeout(redraw);
    addEventListener('pointerup', release);
    return () => removeEventListener('pointerup', release);
  }, []);
  // The report moves everything below it, so a click in progress would miss its target.
  if (document.querySelector(':active') === null) {
    shown.current = report(state);
  }

  return shown.current;
}

/** @param {typeof cluster.state} state */
function report({ view, isLive, isDead }) {
  if (isLive) {
    const problem = outage();
    return problem && html`<div class="silence" role="alert"><strong>${problem.text}.</strong> ${problem.detail}</div>`;
  }

  const others = (view?.members ?? []).flatMap(member => {
    const url = view && consoleOf(view, member);
    return url ? [[memberLink(url + location.hash, member.name), ' ']] : [];
  });
  return html`
    <div class="silence ${isDead ? '' : 'late'}" role="alert">
      <strong>${view ? ownName(view) : 'The node'} ${isDead ? 'is not responding.' : 'is slow to respond.'}</strong>
      ${' This page is out of date until the node responds again.'}
      ${others.length > 0 && [' Other members: ', others]}
    </div>`;
}
