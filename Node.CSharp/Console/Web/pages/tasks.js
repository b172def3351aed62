// Scheduled tasks, each with a timeline of its recent runs. The node decides their states, by the same rules as all clients.

import { call } from '../api.js';
import { fromText, interval } from '../bytes.js';
import { explain } from '../change.js';
import { emptyState, fill, make, openDialog, showSeconds, table, updateTable } from '../dom.js';
import { poll } from '../live.js';

export const title = 'Tasks';

const root = 'kv-tasks/';

const refreshMs = 5_000;

/** Number of tasks shown initially. */
const shownAtFirst = 100;

/** The color of each state and outcome. */
const tones = { Succeeded: 'good', Overdue: 'warn', Missed: 'warn', Unknown: 'warn', Failed: 'bad', Interrupted: 'bad' };

/** The timeline does not rely on color alone. */
const symbols = { Succeeded: '✓', Running: '…', Missed: '–', Failed: '✕', Interrupted: '!' };

export async function show(element, parameters, signal) {
  let shownMax = shownAtFirst;
  let tasks = [];
  const search = make('input', {
    type: 'search', id: 'prefix', value: parameters.get('prefix'), autocapitalize: 'none', spellcheck: 'false', onchange: () => {
      history.replaceState(null, '', `#/tasks?${new URLSearchParams(search.value === '' ? [] : [['prefix', search.value]])}`);
      read().catch(fail);
    },
  });
  const said = make('p', { class: 'muted', role: 'status' });
  const list = table('Tasks', ['Task', 'State', 'Last run', 'Next run', 'Recent runs'], []);
  const more = make('button', { onclick: () => {
    shownMax *= 2;
    draw();
  } }, 'Show more');
  const legend = make('p', { class: 'hint muted legend' }, Object.keys(symbols).map(outcome =>
    make('span', null, mark(outcome), ` ${outcome.toLowerCase()}`)), 'The newest run is last. Times are in this browser’s time zone.');
  const found = make('div', { class: 'tasks', hidden: true }, list, more, legend);
  const empty = make('div', { class: 'card', hidden: true },
    emptyState('There are no scheduled tasks. A task appears at the first call of Invoke-KvTask or kvctl task run.'));
  fill(element, make('div', { class: 'find' }, make('label', { for: 'prefix' }, 'Names that begin with'), search), said, found, empty);
  await read();
  await poll(read, refreshMs, signal, fail);

  function fail(error) {
    if (!signal.aborted) {
      fill(said, explain(error));
    }
  }

  async function read() {
    const asked = search.value;
    const { key, range_end: rangeEnd } = interval(fromText(root + asked));
    const answer = await call('/console/api/tasks', { key, rangeEnd }, signal);
    if (asked !== search.value) {
      return;
    }

    // The tasks that need attention come first.
    tasks = answer.tasks.sort((one, other) => one.isHealthy - other.isHealthy);
    const unhealthy = tasks.filter(task => !task.isHealthy).length;
    fill(said, tasks.length > 0 && [
      tasks.length === 1 ? '1 task' : `${tasks.length.toLocaleString('en')} tasks`,
      unhealthy > 0 && `, ${unhealthy.toLocaleString('en')} unhealthy`,
      !answer.isWhole && ' (incomplete: enter the beginning of a name to see the others)',
    ]);
    draw();
  }

  function draw() {
    found.hidden = tasks.length === 0;
    empty.hidden = tasks.length > 0;
    more.hidden = tasks.length <= shownMax;
    updateTable(list, tasks.slice(0, shownMax).map(task => ({
      id: task.name,
      cells: [
        [make('b', null, task.name), task.schedule && make('div', { class: 'muted' }, make('span', { class: 'mono' }, task.schedule), ` ${task.timeZone}`)],
        [badge(task.state), task.detail && make('div', { class: 'muted detail' }, task.detail)],
        task.last ? [showTime(task.last.start), make('div', { class: 'muted' }, task.last.machine)] : '',
        showTime(task.next),
        make('button', { class: 'timeline', 'aria-label': `Show the runs of ${task.name}`, onclick: () => showRuns(task.name) },
          task.runs.map(run => mark(run.outcome, `${showTime(run.occurrence)}: ${run.outcome.toLowerCase()}`))),
      ],
    })));
  }

  function showRuns(name) {
    const runs = tasks.find(task => task.name === name)?.runs ?? [];
    const rows = runs.toReversed().map(run => [
      showTime(run.occurrence),
      [badge(run.outcome), run.attempt > 1 && ` attempt ${run.attempt}`, run.error && make('div', { class: 'muted' }, run.error)],
      run.machine ?? '',
      showTime(run.start),
      run.end ? showSeconds(Math.round((new Date(run.end) - new Date(run.start)) / 1000)) : '',
    ]);
    openDialog(`Runs of ${name}`, table('Runs', ['Occurrence', 'Outcome', 'Machine', 'Start', 'Duration'], rows),
      close => make('button', { onclick: close }, 'Close'), signal).classList.add('wide');
  }
}

function badge(state) {
  return make('span', { class: `badge ${tones[state] ?? ''}` }, state.toLowerCase());
}

function mark(outcome, hint) {
  return make('span', { class: `mark ${tones[outcome] ?? ''}`, title: hint, 'data-symbol': symbols[outcome], 'aria-hidden': 'true' });
}

function showTime(time) {
  return time ? new Date(time).toLocaleString('sv') : '';
}
