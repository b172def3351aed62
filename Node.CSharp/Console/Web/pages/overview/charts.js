// Collects the statistics that members report for each second, and shows them as charts.

import { nameOf, statistics } from '../../api/cluster.js';
import { html } from '../../components/html.js';
import { useLayoutEffect, useMemo, useState } from '../../lib/preact.hooks.js';
import { showBytes } from '../../text/format.js';
import { Chart } from './chart.js';

/** @import { ClusterView, Member } from '../../api/types.js' */

/** The rows of one member by their second. @typedef {Map<number, number[]>} Rows */

const seconds = 15 * 60;

/** Number of seconds to average. An overloaded member may have no row for some of them. */
const smoothed = 5;

/** The columns from this one on are not rates, so they use the latest row instead of an average. */
const firstState = 6;

const short = new Intl.NumberFormat('en', { notation: 'compact', maximumFractionDigits: 1 });

/** A second column is drawn as a dashed line. */
const charts = [
  { title: 'Writes per second', show: short.format, columns: [1] },
  { title: 'Reads per second', show: short.format, columns: [2] },
  { title: 'Write latency, p99 and p50 (dashed)', show: showMicroseconds, columns: [4, 3] },
  { title: 'Log syncs per second', show: short.format, columns: [5] },
  { title: 'Watchers', show: short.format, columns: [6] },
  { title: 'Data size', show: showBytes, columns: [7], isBinary: true },
];

/** @param {{ view?: ClusterView }} props */
export function Charts({ view }) {
  const [history] = useState(() => /** @type {Map<string, Rows>} */ (new Map()));
  const members = view?.members ?? [];
  const last = useMemo(() => keep(members, history), [view]);
  useLayoutEffect(() => {
    const reporting = members.filter(member => member.isConnected && member.figures);
    const complete = reporting.map(member => Math.max(0, ...(history.get(member.id)?.keys() ?? [])));
    statistics.since = complete.length === 0 ? 0 : Math.min(...complete);
    return () => {
      statistics.since = null;
    };
  }, [view]);
  const names = members.map(nameOf);
  const key = names.join('\n');
  return useMemo(() => {
    const times = Array.from({ length: seconds }, (_, at) => last - seconds + 1 + at);
    const linesOf = (/** @type {number} */ column) =>
      members.map(({ id }) => times.map(second => valueAt(history.get(id), column, second)));
    const all = charts.map(
      ({ columns, ...chart }) =>
        html`<${Chart} ...${chart} names=${names} data=${[times, ...columns.flatMap(linesOf)]} />`,
    );
    return html`<div class="charts" key=${key}>${view && all}</div>`;
  }, [last, key]);
}

/**
 * Adds the new rows, drops the old ones, and returns the last second.
 * @type {(members: Member[], history: Map<string, Rows>) => number}
 */
function keep(members, history) {
  let last = 0;
  for (const { id, figures } of members) {
    const rows = history.get(id) ?? new Map();
    history.set(id, rows);
    for (const row of figures?.rows ?? []) {
      rows.set(row[0], row);
    }

    last = Math.max(last, ...rows.keys());
    for (const second of rows.keys()) {
      if (second <= last - seconds) {
        rows.delete(second);
      }
    }
  }

  return last;
}

/** @type {(rows: Rows | undefined, column: number, second: number) => number | null} */
function valueAt(rows, column, second) {
  let [sum, found] = [0, 0];
  for (let age = 0; age < smoothed && (column < firstState || found === 0); age++) {
    const row = rows?.get(second - age);
    if (row) {
      sum += row[column];
      found++;
    }
  }

  return found > 0 ? sum / found : null;
}

/** @param {number} value */
function showMicroseconds(value) {
  if (value < 1_000) {
    return `${Math.round(value)} µs`;
  }

  return value < 1_000_000 ? `${short.format(value / 1_000)} ms` : `${short.format(value / 1_000_000)} s`;
}
