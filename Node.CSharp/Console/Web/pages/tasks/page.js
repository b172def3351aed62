// Scheduled tasks, each with a timeline of its recent runs.

import { useRights } from '../../api/rights.js';
import { useData } from '../../api/use-data.js';
import { openDialog } from '../../components/dialog.js';
import { PrefixFilter } from '../../components/fields.js';
import { html } from '../../components/html.js';
import { addressOf } from '../../components/labels.js';
import { loaded } from '../../components/loaded.js';
import { Table } from '../../components/table.js';
import { showAddress } from '../../components/visit.js';
import { useState } from '../../lib/preact.hooks.js';
import { fromText } from '../../text/bytes.js';
import { showCount, showNumber } from '../../text/format.js';
import { findTasks, keyOf, refreshMs } from './read.js';
import { RunsDialog } from './runs.js';
import { mark, showState, showTime, stateBadge, symbols, withLocalTimes } from './states.js';

/** @import { Task } from '../../api/types.js' */

const headings = ['Task', 'State', 'Last run', 'Next run', 'Recent runs'];

/** Number of tasks shown initially. */
const shownAtFirst = 100;

/** @param {import('../../components/visit.js').PageProps} props */
export function Page({ parameters }) {
  const [prefix, setPrefix] = useState(parameters.get('prefix') ?? '');
  const [limit, setLimit] = useState(shownAtFirst);
  const data = useData(({ signal }) => findTasks(prefix, { limit }, signal), [prefix], {
    refreshOn: [limit],
    every: refreshMs,
  });
  /** @param {string} text */
  const choose = text => {
    setPrefix(text);
    showAddress(addressOf('tasks', 'prefix', fromText(text)));
  };
  const named = `has a name that begins with “${prefix}”`;
  const none = 'There are no scheduled tasks. A task appears at the first call of Invoke-KvTask or kvctl task run.';
  const states = {
    isEmpty: () => data.value?.count === 0,
    scope: { rights: useRights(), prefix: keyOf(prefix) },
    empty: prefix === '' ? none : `No task ${named}.`,
    unreadable: prefix === '' ? 'There is no task that you may read.' : `No task that you may read ${named}.`,
  };
  const legend = Object.keys(symbols).map(outcome => html`<span>${mark(outcome)} ${showState(outcome)}</span>`);
  return html`
    <${PrefixFilter} label="Names that begin with" initial=${prefix} onChoose=${choose} />
    ${loaded(
      data,
      states,
      ({ tasks, count, unhealthy, isWhole }) => html`
      <p class="muted" role="status">
        ${showCount(count, 'task')}${unhealthy > 0 && `, ${showNumber(unhealthy)} unhealthy`}
        ${!isWhole && ' (incomplete: enter the beginning of a name to see the others)'}
      </p>
      <div class="tasks">
        <${Table} caption="Tasks" headings=${headings} rows=${tasks.map(rowOf)} />
        ${count > limit && html`<button onClick=${() => setLimit(2 * limit)}>Show more</button>`}
        <p class="hint muted legend">${legend}The newest run is last. Times are in this browser’s time zone.</p>
      </div>`,
    )}`;
}

/** @param {Task} task */
function rowOf({ name, schedule, timeZone, state, detail, lastRun, machine, next, timeline }) {
  const marks = timeline.map(run => mark(run.outcome, `${showTime(run.at)}: ${showState(run.outcome)}`));
  const open = () => openDialog(RunsDialog, { name });
  const cells = [
    html`<b>${name}</b>${schedule && html`<div class="muted"><span class="mono">${schedule}</span> ${timeZone}</div>`}`,
    [stateBadge(state), detail && html`<div class="muted detail">${withLocalTimes(detail)}</div>`],
    lastRun && html`${showTime(lastRun)}<div class="muted">${machine}</div>`,
    showTime(next),
    html`<button class="timeline" aria-label="Show the runs of ${name}" onClick=${open}>${marks}</button>`,
  ];
  return { id: name, cells };
}
