// The runs of one task, and the output of its latest failure.

import { readSecret } from '../../api/keys.js';
import { useCounter } from '../../api/store.js';
import { useData } from '../../api/use-data.js';
import { Dialog } from '../../components/dialog.js';
import { html } from '../../components/html.js';
import { labelled } from '../../components/labels.js';
import { loaded } from '../../components/loaded.js';
import { Table } from '../../components/table.js';
import { showSeconds } from '../../text/format.js';
import { findTasks, keyOf, refreshMs } from './read.js';
import { showTime, stateBadge, withLocalTimes } from './states.js';

/** @import { Run } from '../../api/types.js' */

const headings = ['Occurrence', 'Outcome', 'Machine', 'Start', 'Duration'];

/** Tells a terminal to change the color or to move the cursor. */
const controlSequence = /\x1b\[[0-?]*[ -/]*[@-~]/g;

/** @type {(run: Run) => string} */
const idOf = run => `${run.occurrence} ${run.attempt} ${run.start}`;

/** @param {{ name: string }} props */
export function RunsDialog({ name }) {
  const data = useData(({ signal }) => findTasks(`${name}/`, { hasRuns: true }, signal), [], { every: refreshMs });
  const content = loaded(data, { isPart: true }, ({ tasks }) => {
    const runs = (tasks[0]?.runs ?? []).toReversed();
    const failure = runs.find(run => run.outcome === 'Failed');
    return [
      failure && html`<${Output} key=${idOf(failure)} name=${name} />`,
      html`<${Table} caption="Runs" headings=${headings} rows=${runs.map(rowOf)} />`,
    ];
  });
  return html`<${Dialog} title="Runs of ${name}" look="wide">${content}<//>`;
}

/** The output is a secret, so it is read only on request. @param {{ name: string }} props */
function Output({ name }) {
  const [requests, request] = useCounter();
  const data = useData(({ signal }) => readSecret(keyOf(`${name}/output`), signal), [requests], {
    isPaused: requests === 0,
  });
  const states = {
    isPart: true,
    isEmpty: (/** @type {string | null} */ bytes) => bytes === null,
    empty: 'There is no saved output. Kv keeps only the error output of the latest failure.',
  };
  /** @param {string | null} bytes */
  const show = bytes =>
    html`<div class="value"
      tabindex="0"><pre>${labelled((bytes ?? '').replace(controlSequence, ''), true)}</pre></div>`;
  return html`
    <p><button onClick=${request}>Show the output of the latest failure</button></p>
    <div role="status">${requests > 0 && loaded(data, states, show)}</div>`;
}

/** @param {Run} run */
function rowOf(run) {
  const { occurrence, outcome, attempt, error, machine, start, end } = run;
  const cells = [
    showTime(occurrence),
    [
      stateBadge(outcome),
      attempt > 1 && ` attempt ${attempt}`,
      error && html`<div class="muted">${withLocalTimes(error)}</div>`,
    ],
    machine,
    showTime(start),
    start && end && showSeconds((Date.parse(end) - Date.parse(start)) / 1000),
  ];
  return { id: idOf(run), cells };
}
