// Scheduled tasks, each with a timeline of its recent runs. The node decides their states, by the same rules as all clients.

import { call } from '../api.js';
import { fromText, interval, labelled } from '../bytes.js';
import { explain } from '../change.js';
import { emptyState, fill, make, openDialog, setText, showSeconds, table, update, updateTable } from '../dom.js';
import { poll } from '../live.js';
import { readCurrentSecret } from '../secrets.js';

export const title = 'Tasks';

const root = 'kv-tasks/';

const refreshMs = 5_000;

/** Number of tasks shown initially. */
const shownAtFirst = 100;

/** The color of each state and outcome. */
const tones = { Succeeded: 'good', Suspended: 'warn', NotStarted: 'warn', Overdue: 'warn', Missed: 'warn', Unknown: 'warn', Failed: 'bad', Interrupted: 'bad' };

/** The timeline does not rely on color alone. */
const symbols = { Succeeded: '✓', Running: '…', Missed: '–', Failed: '✕', Interrupted: '!', NotStarted: '↩' };

export async function show(element, parameters, signal) {
  let shownMax = shownAtFirst;
  /** Updates the open list of runs; null while there is none. */
  let readRuns = null;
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
    read().catch(fail);
  } }, 'Show more');
  const legend = make('p', { class: 'hint muted legend' }, Object.keys(symbols).map(outcome =>
    make('span', null, mark(outcome), ` ${showState(outcome)}`)), 'The newest run is last. Times are in this browser’s time zone.');
  const found = make('div', { class: 'tasks', hidden: true }, list, more, legend);
  const empty = make('div', { class: 'card', hidden: true }, emptyState(''));
  fill(element, make('div', { class: 'find' }, make('label', { for: 'prefix' }, 'Names that begin with'), search), said, found, empty);
  await read();
  await poll(read, refreshMs, signal, fail);

  function fail(error) {
    if (!signal.aborted) {
      fill(said, explain(error));
    }
  }

  async function read() {
    const [asked, limit] = [search.value, shownMax];
    const answer = await find(asked, { limit });
    if (asked === search.value && limit === shownMax) {
      draw(answer);
    }

    await readRuns?.();
  }

  /** The node returns the tasks that need attention first. */
  function find(prefix, options) {
    const { key, range_end: rangeEnd } = interval(fromText(root + prefix));
    return call('/console/api/tasks', { key, rangeEnd, ...options }, signal);
  }

  function draw({ tasks, count, unhealthy, isWhole }) {
    update(said, count > 0 && [
      count === 1 ? '1 task' : `${count.toLocaleString('en')} tasks`,
      unhealthy > 0 && `, ${unhealthy.toLocaleString('en')} unhealthy`,
      !isWhole && ' (incomplete: enter the beginning of a name to see the others)',
    ]);
    found.hidden = count === 0;
    empty.hidden = count > 0;
    setText(empty.querySelector('p'), search.value === ''
      ? 'There are no scheduled tasks. A task appears at the first call of Invoke-KvTask or kvctl task run.'
      : `No task has a name that begins with “${search.value}”.`);
    more.hidden = count <= shownMax;
    updateTable(list, tasks.map(task => ({
      id: task.name,
      cells: [
        [make('b', null, task.name), task.schedule && make('div', { class: 'muted' }, make('span', { class: 'mono' }, task.schedule), ` ${task.timeZone}`)],
        [badge(task.state), task.detail && make('div', { class: 'muted detail' }, withLocalTimes(task.detail))],
        task.lastRun ? [showTime(task.lastRun), make('div', { class: 'muted' }, task.machine)] : '',
        showTime(task.next),
        make('button', { class: 'timeline', 'aria-label': `Show the runs of ${task.name}`, onclick: () => showRuns(task.name).catch(fail) },
          task.timeline.map(run => mark(run.outcome, `${showTime(run.at)}: ${showState(run.outcome)}`))),
      ],
    })));
  }

  async function showRuns(name) {
    const history = table('Runs', ['Occurrence', 'Outcome', 'Machine', 'Start', 'Duration'], []);
    const output = make('div', null, outputOf(name));
    const refresh = async () => {
      const runs = (await find(`${name}/`, { hasRuns: true })).tasks[0]?.runs ?? [];
      output.hidden = !runs.some(run => run.outcome === 'Failed');
      updateTable(history, runs.map(drawRun).toReversed());
    };
    await refresh();
    const dialog = openDialog(`Runs of ${name}`, [output, history], close => make('button', { onclick: close }, 'Close'), signal);
    dialog.classList.add('wide');
    readRuns = () => dialog.open && refresh();
  }

  /** The output is a secret, so it is read only on request. */
  function outputOf(name) {
    const output = make('div', { role: 'status' });
    const reveal = () => readCurrentSecret(fromText(`${root}${name}/output`), signal).then(
      bytes => fill(output, bytes === null
        ? make('p', { class: 'muted' }, 'There is no saved output. Kv keeps only the error output of the latest failure.')
        : make('div', { class: 'value', tabindex: '0' }, make('pre', null, labelled(bytes, true)))),
      error => fill(output, explain(error)));
    return [make('p', null, make('button', { onclick: reveal }, 'Show the output of the latest failure')), output];
  }
}

function drawRun(run) {
  return {
    id: `${run.occurrence} ${run.attempt} ${run.start}`,
    cells: [
      showTime(run.occurrence),
      [badge(run.outcome), run.attempt > 1 && ` attempt ${run.attempt}`, run.error && make('div', { class: 'muted' }, withLocalTimes(run.error))],
      run.machine ?? '',
      showTime(run.start),
      run.end ? showSeconds(Math.round((new Date(run.end) - new Date(run.start)) / 1000)) : '',
    ],
  };
}

/** The node's sentences have times in UTC, but the page uses the browser's time zone. */
function withLocalTimes(text) {
  return text.replace(/\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ/g, time => Number.isNaN(Date.parse(time)) ? time : showTime(time));
}

function showState(state) {
  return state === 'NotStarted' ? 'not started' : state.toLowerCase();
}

function badge(state) {
  return make('span', { class: `badge ${tones[state] ?? ''}` }, showState(state));
}

function mark(outcome, hint) {
  return make('span', { class: `mark ${tones[outcome] ?? ''}`, title: hint, 'data-symbol': symbols[outcome], 'aria-hidden': 'true' });
}

function showTime(time) {
  return time ? new Date(time).toLocaleString('sv') : '';
}
