// Shows changes to keys as they happen.

import { ApiError, permissionDenied, stream, unavailable } from '../api.js';
import { fromParameter, fromText, labelled, toParameter, utf8 } from '../bytes.js';
import { explain } from '../change.js';
import { fill, make, setText, showBytes, table, tableRow } from '../dom.js';
import { rowOf } from '../keychange.js';
import { rest } from '../live.js';
import { loadRights } from '../rights.js';

export const title = 'Watch';

const headings = ['Time', 'Revision', 'Event', 'Key', 'Value'];

/** Maximum number of events on the page. */
const shownMax = 500;

/** Maximum number of events per second. Above it, the watch pauses until the next second. */
const rateMax = 100;

/** Delay before connecting to the node again. */
const reconnectMs = 2_000;

/** Maximum number of bytes shown of a value. */
const valueMax = 120;

export async function show(element, parameters, signal) {
  const rights = await loadRights(signal);
  let prefix = fromParameter(parameters, 'prefix') ?? '';
  let watching = new AbortController();
  const search = make('input', {
    type: 'search', id: 'prefix', value: utf8(prefix) ?? '', autocapitalize: 'none', spellcheck: 'false', onchange: () => {
      prefix = fromText(search.value);
      history.replaceState(null, '', `#/watch?${new URLSearchParams(prefix === '' ? [] : [toParameter('prefix', prefix)])}`);
      start();
    },
  });
  const stop = make('button', { onclick: () => stop.textContent === 'Stop' ? end() : start() });
  const said = make('p', { class: 'muted', role: 'status' });
  const list = table('Events', headings, []);
  const rows = list.querySelector('tbody');
  // The table appears with its first row.
  list.hidden = true;
  fill(element, make('div', { class: 'find' }, make('label', { for: 'prefix' }, 'Keys that begin with'), search, stop), said, list);
  start();

  function end() {
    watching.abort();
    fill(stop, 'Resume');
    fill(said, 'Stopped.');
  }

  async function start() {
    watching.abort();
    watching = new AbortController();
    const ended = AbortSignal.any([signal, watching.signal]);
    fill(stop, 'Stop');
    fill(said, 'Connecting …');
    while (!ended.aborted) {
      try {
        await watchForAWhile(ended);
      } catch (error) {
        if (ended.aborted) {
          return;
        }

        if (!(error instanceof ApiError) || error.code !== unavailable) {
          end();
          fill(said, explain(error));
          return;
        }

        fill(said, 'The connection was lost. Changes are shown again once the node responds.');
        await rest(reconnectMs, ended);
      }
    }
  }

  /** Shows events until there are too many per second. */
  async function watchForAWhile(ended) {
    const enough = new AbortController();
    let [second, count, last] = [0, 0, 0];
    await stream('/v3/watch', rights.readable(prefix).map(interval => ({ create_request: interval })), ({ events = [], created, canceled, cancel_reason: reason }) => {
      if (canceled) {
        watching.abort();
        fill(stop, 'Resume');
        fill(said, explain(new ApiError(/permission denied/.test(reason) ? permissionDenied : unavailable, reason)));
      } else if (created) {
        setText(said, 'Waiting for changes. The newest appear first.');
      }

      const now = Math.floor(performance.now() / 1_000);
      [second, count] = [now, now === second ? count + events.length : events.length];
      list.hidden = list.hidden && events.length === 0;
      rows.prepend(...events.slice(-rateMax).reverse().map(drawEvent));
      last = Number(events.at(-1)?.kv.mod_revision ?? last);
      if (count > rateMax) {
        rows.prepend(make('tr', null, make('td', { colspan: 5, class: 'muted' }, `More than ${rateMax} changes per second: some after revision ${last} are not shown.`)));
        enough.abort();
      }

      while (rows.childElementCount > shownMax) {
        rows.lastChild.remove();
      }
    }, AbortSignal.any([ended, enough.signal]));
    await rest(1_000, ended);
  }
}

function drawEvent({ type, kv }) {
  const row = rowOf(kv);
  const [what, look] = type === 'DELETE' ? ['deleted', 'bad'] : row.version === 1 ? ['created', 'good'] : ['changed', ''];
  return tableRow(headings, [
    new Date().toLocaleTimeString(),
    row.modRevision,
    make('span', { class: `badge ${look}` }, what),
    make('a', { href: `#/keys?${new URLSearchParams([toParameter('key', row.key)])}` }, labelled(row.key)),
    make('span', { class: 'muted' }, labelled(row.value.slice(0, valueMax)), row.value.length > valueMax && ` … ${showBytes(row.value.length)}`),
  ]);
}
