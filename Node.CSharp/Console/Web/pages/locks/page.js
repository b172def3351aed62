// Locks and elections, with their holders, the clients that wait, and the keys that block them.

import { useRights } from '../../api/rights.js';
import { useData } from '../../api/use-data.js';
import { PrefixFilter } from '../../components/fields.js';
import { html } from '../../components/html.js';
import { addressOf } from '../../components/labels.js';
import { loaded } from '../../components/loaded.js';
import { Table } from '../../components/table.js';
import { showAddress } from '../../components/visit.js';
import { useState } from '../../lib/preact.hooks.js';
import { fromParameter, fromText, label, utf8 } from '../../text/bytes.js';
import { hex, showCount, showSeconds } from '../../text/format.js';
import { showClient, showName, showState } from './cells.js';
import { placesOf, readQueues, readTimes } from './read.js';
import { release } from './release.js';

/** @import { Rights } from '../../api/rights.js' */
/** @import { Place, Queues } from './read.js' */

const refreshMs = 2_000;

/** Number of rows shown initially in each table. */
const shownAtFirst = 200;

/** @param {import('../../components/visit.js').PageProps} props */
export function Page({ parameters }) {
  const [prefix, setPrefix] = useState(fromParameter(parameters, 'prefix') ?? '');
  const data = useData(({ signal }) => readQueues(prefix, signal), [prefix], { every: refreshMs });
  // The permissions need a quorum, but the locks do not.
  const rights = useRights();
  /** @param {string} text */
  const choose = text => {
    setPrefix(fromText(text));
    showAddress(addressOf('locks', 'prefix', fromText(text)));
  };
  const isEmpty = (/** @type {Queues} */ { queues, isWhole }) => queues.length === 0 && isWhole;
  const named = `has a name that begins with “${label(prefix)}”`;
  const states = {
    isEmpty,
    scope: { rights, prefix },
    empty: prefix === '' ? 'No locks are held, and no elections have a leader.' : `No lock or election ${named}.`,
    unreadable:
      prefix === ''
        ? 'There is no lock or election that you may read.'
        : `No lock or election that you may read ${named}.`,
  };
  return html`
    <${PrefixFilter} label="Names that begin with" initial=${utf8(prefix) ?? ''} onChoose=${choose} />
    ${loaded(
      data,
      states,
      found => html`
      <${QueueTables} found=${found} rights=${rights.value} reload=${data.reload} />`,
    )}`;
}

/** @param {{ found: Queues, rights?: Rights, reload: () => void }} props */
function QueueTables({ found: { queues, isWhole }, rights, reload }) {
  const [shownMax, setShownMax] = useState(shownAtFirst);
  const kinds = [false, true].map(isElection => queues.filter(queue => queue.isElection === isElection));
  const [locks, elections] = kinds.map(kind => kind.flatMap(placesOf));
  const shown = [locks, elections].flatMap(places => places.slice(0, shownMax));
  const leases = [...new Set(shown.flatMap(({ entry, place }) => (!place && entry.row.lease) || []))];
  const times = useData(({ signal }) => readTimes(leases, signal), [], {
    refreshOn: [leases.join()],
    every: refreshMs,
  });
  /** @param {string} [lease] */
  const showTimeLeft = lease => {
    if (!lease) {
      return 'never expires';
    }

    const text = times.error ? 'unknown' : times.value?.get(lease);
    return text && html`<a href="#/leases?id=${hex(lease)}" title="Lease ${hex(lease)}">${text}</a>`;
  };
  /** @param {Place} row */
  const rowOf = row => {
    const { queue, entry, client, place } = row;
    const button =
      client?.isHolder &&
      rights?.mayChange(atob(client.key)) &&
      html`
      <button aria-label="Release ${label(queue.name)}"
        onClick=${() => release(queue, client).then(reload)}>Release …</button>`;
    const age = `${entry.isAgeExact ? '' : 'at least '}${showSeconds(entry.age)}`;
    const cells = [
      showName(row),
      showState(row),
      ...showClient(row),
      !place && showTimeLeft(entry.row.lease),
      age,
      button,
    ];
    return { id: `${btoa(queue.name)} ${entry.key} ${entry.createRevision} ${client?.value}`, cells };
  };
  /** @type {(caption: string, client: string[], places: Place[]) => unknown} */
  const table = (caption, client, places) => html`
    <${Table} caption=${caption} look="queues" rows=${places.slice(0, shownMax).map(rowOf)}
      headings=${['Name', 'State', ...client, 'Time left', 'Age', 'Actions']} />`;
  const counts = ['lock', 'election'].flatMap((noun, at) =>
    kinds[at].length > 0 ? showCount(kinds[at].length, noun) : [],
  );
  return html`
    <p class="muted" role="status">
      ${counts.join(' and ')}${!isWhole && ' (incomplete: there are too many leases to search all of them)'}
    </p>
    ${locks.length > 0 && table('Locks', ['User', 'Machine', 'Reason'], locks)}
    ${
      elections.length > 0 &&
      html`
      <div class="elections"><h2>Elections</h2>${table('Elections', ['Candidate'], elections)}</div>`
    }
    ${
      shown.length < locks.length + elections.length &&
      html`
      <button onClick=${() => setShownMax(2 * shownMax)}>Show more</button>`
    }
    <p class="hint muted">
      A client keeps its place for the time left, and a running client keeps extending that time.
      ${' The age counts from the client’s request, so it includes the time in the queue.'}
    </p>`;
}
