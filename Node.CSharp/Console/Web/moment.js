// Selects a revision of the history, with a slider, by its number or by its time.

import { get } from './api.js';
import { notifyFailure } from './change.js';
import { make, notify, setText } from './dom.js';

/** Delay after the last movement of the slider before loading. */
const settleMs = 150;

/** Offered times before now, in hours. */
const steps = [['1 hour ago', 1], ['Yesterday', 24], ['Last week', 7 * 24]];

const arrows = { ArrowLeft: -1, ArrowDown: -1, ArrowRight: 1, ArrowUp: 1 };

/**
 * Creates a picker: { element, show(revision, oldest, newest) }. Revision 0 means the latest. onmove(revision) is
 * called when the user selects another one.
 */
export function makeMoment(name, onmove, signal) {
  let [oldest, newest] = [1, 1];
  /** The timer of a movement that has not been reported yet. */
  let settling = null;
  /** The sum of the arrow keys that were pressed before the limits were known; null once they are. */
  let early = 0;
  // A disabled slider could not take the focus, and would lose those keys.
  const slider = make('input', {
    type: 'range', 'aria-disabled': 'true', 'aria-label': `${name}: revision`, oninput: slide, onkeydown: ({ key }) => {
      early = early === null ? null : early + (arrows[key] ?? 0);
    },
  });
  const number = make('input', {
    type: 'number', min: 1, placeholder: 'Revision', 'aria-label': `${name}: number of the revision`,
    onchange: () => number.value !== '' && number.reportValidity() && pick(Number(number.value)),
  });
  const said = make('output', { class: 'moment' });
  const clock = make('input', { type: 'datetime-local', step: 1, 'aria-label': `${name}: time`, onchange: () => clock.value !== '' && goTo(new Date(clock.value)) });
  const now = make('button', { type: 'button', onclick: () => onmove(0) }, 'Now');
  return {
    element: make('div', { class: 'time' },
      make('span', { class: 'muted' }, name), slider, said, number, clock,
      steps.map(([text, hours]) => make('button', { type: 'button', onclick: () => goTo(Date.now() - hours * 3_600_000) }, text)), now),
    show,
  };

  function show(revision, first, last) {
    [oldest, newest] = [first, last];
    // Set the limits first, because the browser changes a value outside them.
    [slider.min, slider.max] = [oldest, newest];
    slider.setAttribute('aria-disabled', oldest === newest);
    // The user has moved on while this revision was loading.
    if (settling !== null) {
      return;
    }

    const moved = early ?? 0;
    early = null;
    slider.value = (revision || newest) + moved;
    if (document.activeElement !== number) {
      number.value = revision || '';
    }

    say(revision);
    if (moved !== 0) {
      slide();
    }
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
    if (early !== null) {
      return;
    }

    const revision = Number(slider.value) === newest ? 0 : Number(slider.value);
    setText(said, revision === 0 ? 'now' : `revision ${revision}`);
    clearTimeout(settling);
    settling = setTimeout(() => {
      settling = null;
      if (!signal.aborted) {
        onmove(revision);
      }
    }, settleMs);
  }

  function pick(revision) {
    if (revision < oldest) {
      notify(`Revision ${revision} is no longer in the history. Choose revision ${oldest} or a later one.`, true);
    } else {
      onmove(revision === newest ? 0 : revision);
    }
  }

  async function goTo(time) {
    try {
      const { revision } = await get(`/kv/revision?at=${Number(time)}`, signal);
      pick(Math.min(Number(revision), newest));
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
