// Shows changes to keys as they happen.

import { isUnavailable } from '../../api/errors.js';
import { isSecret } from '../../api/keys.js';
import { useRights } from '../../api/rights.js';
import { useCounter } from '../../api/store.js';
import { useData } from '../../api/use-data.js';
import { PrefixFilter } from '../../components/fields.js';
import { html } from '../../components/html.js';
import { addressOf, badge, keyLink, labelled, muted } from '../../components/labels.js';
import { loaded } from '../../components/loaded.js';
import { Table } from '../../components/table.js';
import { showAddress } from '../../components/visit.js';
import { useLayoutEffect, useState } from '../../lib/preact.hooks.js';
import { fromParameter, fromText, utf8 } from '../../text/bytes.js';
import { showBytes } from '../../text/format.js';
import { keptLog, logFor, readInto } from './log.js';

/** @import { Rights } from '../../api/rights.js' */
/** @import { Entry } from './log.js' */

const headings = ['Time', 'Revision', 'Event', 'Key', 'Value'];

/** Maximum number of bytes shown of a value. */
const valueMax = 120;

/** @param {import('../../components/visit.js').PageProps} props */
export function Page({ parameters }) {
  return loaded(
    useRights(),
    {},
    rights => html`<${Watch} rights=${rights} asked=${fromParameter(parameters, 'prefix')} />`,
  );
}

/** @param {{ rights: Rights, asked: string | null }} props */
function Watch({ rights, asked }) {
  const [prefix, setPrefix] = useState(() => asked ?? keptLog()?.prefix ?? '');
  const [log, setLog] = useState(() => logFor(prefix));
  const [starts, restart] = useCounter();
  const ranges = rights.readable(log.prefix);
  const data = useData(reading => readInto(log, ranges, reading), [log, starts], {
    watch: ranges,
    isPaused: log.isStopped,
  });
  const isRunning = !log.isStopped && (data.error === null || isUnavailable(data.error));
  useLayoutEffect(() => showAddress(addressOf('watch', 'prefix', prefix)), [prefix]);

  /** @param {string} chosen */
  const start = chosen => {
    setLog(Object.assign(logFor(chosen), { isStopped: false }));
    restart();
  };
  const stop = () => {
    log.isStopped = true;
    restart();
  };
  /**
   * A click on Resume also ends the typing, and must still find the list stopped.
   * @type {(text: string, isEntered: boolean) => void}
   */
  const choose = (text, isEntered) => {
    setPrefix(fromText(text));
    if (isRunning ? fromText(text) !== log.prefix : isEntered) {
      start(fromText(text));
    }
  };
  const states = {
    isPart: true,
    loading: 'Connecting …',
    outdated: isUnavailable(data.error)
      ? 'The connection was lost. The list continues once the node responds.'
      : undefined,
  };
  const said = (/** @type {string} */ text) => html`<p class="muted" role="status">${text}</p>`;
  const scope = rights.readsAll(log.prefix) ? '' : ' You see only the keys that you may read.';
  const waiting = said(`Waiting for changes. The newest appear first.${scope}`);
  return html`
    <${PrefixFilter} label="Keys that begin with" initial=${utf8(prefix) ?? ''} onChoose=${choose}>
      <button onClick=${() => (isRunning ? stop() : start(prefix))}>${isRunning ? 'Stop' : 'Resume'}</button>
    <//>
    ${log.isStopped ? said('Stopped.') : loaded(data, states, () => !data.error && waiting)}
    ${
      log.entries.length > 0 &&
      html`
      <${Table} caption="Events" headings=${headings} rows=${log.entries.map(rowOf)} />`
    }`;
}

/** @param {Entry} entry */
function rowOf({ id, version, note }) {
  if (!version) {
    return { id, note };
  }

  const { time, modRevision, key, value, isDeleted } = version;
  const kinds = [
    isDeleted && badge('deleted', 'bad'),
    version.version === 1 && badge('created', 'good'),
    badge('changed'),
  ];
  const size = value.length > valueMax && ` … ${showBytes(value.length)}`;
  const shown = isSecret(value) ? badge('secret') : muted([labelled(value.slice(0, valueMax)), size]);
  return { id, cells: [time?.toLocaleTimeString(), modRevision, kinds.find(Boolean), keyLink(key), shown] };
}
