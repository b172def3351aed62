// Shows the states of tasks, the outcomes of their runs, and their times.

import { html } from '../../components/html.js';
import { badge } from '../../components/labels.js';

/** @type {Record<string, string>} */
const grades = {
  Succeeded: 'good',
  Suspended: 'warn',
  NotStarted: 'warn',
  Overdue: 'warn',
  Missed: 'warn',
  Unknown: 'warn',
  Failed: 'bad',
  Interrupted: 'bad',
};

/** The timeline does not rely on color alone. @type {Record<string, string>} */
export const symbols = { Succeeded: '✓', Running: '…', Missed: '–', Failed: '✕', Interrupted: '!', NotStarted: '↩' };

/** @param {string} state */
export function showState(state) {
  return state === 'NotStarted' ? 'not started' : state.toLowerCase();
}

/** @param {string} state */
export function stateBadge(state) {
  return badge(showState(state), grades[state]);
}

/** @type {(outcome: string, hint?: string) => import('../../components/html.js').Content} */
export function mark(outcome, hint) {
  return html`
    <span class="mark ${grades[outcome] ?? ''}" title=${hint} data-symbol=${symbols[outcome]} aria-hidden="true" />`;
}

/** @param {string | number} [time] */
export function showTime(time) {
  return time ? new Date(time).toLocaleString('sv') : '';
}

/** The node's sentences have times in UTC, but the page uses the browser's time zone. @param {string} text */
export function withLocalTimes(text) {
  return text.replace(/\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ/g, time =>
    Number.isNaN(Date.parse(time)) ? time : showTime(time),
  );
}
