// Selects a revision of the history, with a slider or by its time.

import { get } from './api.js';
import { notifyFailure } from './change.js';
import { make, notify, setText } from './dom.js';

/** Delay after the last movement of the slider before loading. */
const settleMs = 150;

/** Offered times before now, in hours. */
const steps = [['1 hour ago', 1], ['Yesterday', 24], ['Last week', 7 * 24]];

/**
 * Creates a picker: { element, show(revision, oldest, newest) }. Revision 0 means the latest. onmove(revision) is
 * called when the user selects another one.
 */
export function makeMoment(name, onmove, signal) {
  let [oldest, newest] = [1, 1];
  let settling;
  // It can be moved once its limits are known.
  const slider = make('input', { type: 'range', disabled: true, 'aria-label': `${name}: revision`, oninput: slide });
  const said = make('output', { class: 'moment' });
  const clock = make('input', { type: 'datetime-local', step: 1, 'aria-label': `${name}: time`, onchange: () => clock.value !== '' && goTo(new Date(clock.value)) });
  const now = make('button', { type: 'button', onclick: () => onmove(0) }, 'Now');
  return {
    element: make('div', { class: 'time' },
      make('span', { class: 'muted' }, name), slider, said, clock,
      steps.map(([text, hours]) => make('button', { type: 'button', onclick: () => goTo(Date.now() - hours * 3_600_000) }, text)), now),
    show,
  };

  function show(revision, first, last) {
    [oldest, newest] = [first, last];
    // Set the limits first, because the browser changes a value outside them.
    [slider.min, slider.max] = [oldest, newest];
    slider.value = revision || newest;
    slider.disabled = oldest === newest;
    say(revision);
  }

  function say(revision) {
    const text = revision === 0 ? `now, revision ${newest}` : `revision ${revision}`;
    slider.setAttribute('aria-valuetext', text);
    now.disabled = revision === 0;
    setText(said, text);
    if (revision > 0) {
      timesOf([revision], signal).then(([time]) => time && Number(slider.value) === revision && setText(said, `${text}, ${time}`), () => {});
    }
  }

  function slide() {
    const revision = Number(slider.value) === newest ? 0 : Number(slider.value);
    setText(said, revision === 0 ? 'now' : `revision ${revision}`);
    clearTimeout(settling);
    settling = setTimeout(() => signal.aborted || onmove(revision), settleMs);
  }

  async function goTo(time) {
    try {
      const { revision } = await get(`/kv/revision?at=${Number(time)}`, signal);
      if (Number(revision) < oldest) {
        notify(`Revision ${revision} is not available, because the history before revision ${oldest} has been compacted.`, true);
      } else {
        onmove(Number(revision) >= newest ? 0 : Number(revision));
      }
    } catch (error) {
      if (!signal.aborted) {
        notifyFailure(error, signal, 'Revision at that time: ');
      }
    }
  }
}

/** Returns the times of revisions as text; empty if the node does not know them. */
export async function timesOf(revisions, signal) {
  const times = revisions.length === 0 ? [] : await get(`/console/api/times?revisions=${revisions}`, signal);
  return times.map(time => time === null ? '' : new Date(time).toLocaleString());
}
