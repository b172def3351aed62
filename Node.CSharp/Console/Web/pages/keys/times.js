// Selects revisions of the history, with a slider, by their numbers or by their times.

import { query } from '../../api/calls.js';
import { useTimeOf } from '../../api/keys.js';
import { html } from '../../components/html.js';
import { attempt, notify } from '../../components/notices.js';
import { useLayoutEffect, useRef, useState } from '../../lib/preact.hooks.js';

/** @import { FieldEvent } from '../../components/fields.js' */
/** @import { Content } from '../../components/html.js' */
/** @import { Listing } from './tree-model.js' */

/** Delay after the last movement of the slider before loading. */
const settleMs = 150;

/** Offered times before now, in hours. */
const steps = Object.entries({ '1 hour ago': 1, Yesterday: 24, 'Last week': 7 * 24 });

/** @type {Record<string, number | undefined>} */
const arrows = { ArrowLeft: -1, ArrowDown: -1, ArrowRight: 1, ArrowUp: 1 };

/** @param {{ browser: import('./view.js').Browser, listing?: Listing, isOpen: boolean }} props */
export function Times({ browser: { view, change }, listing, isOpen }) {
  const { revision, since } = view;
  const panel = useRef(/** @type {HTMLElement | null} */ (null));
  const wasOpen = useRef(isOpen);
  // The slider keeps its limits while another revision is loading.
  const last = useRef(listing);
  last.current = listing ?? last.current;
  const limits = last.current;
  const time = useTimeOf(revision);
  useLayoutEffect(() => {
    if (isOpen && !wasOpen.current) {
      panel.current?.querySelector('input')?.focus();
    }

    wasOpen.current = isOpen;
  }, [isOpen]);
  /** Compares the selected time with now. Without a selected time, it compares the whole history. */
  const compare = () =>
    change({
      since: since === null ? revision || (limits?.compactRevision ?? 1) : null,
      revision: 0,
      folder: view.key === null ? view.folder : view.prefix,
    });
  return html`
    <div ref=${panel} class="times card" hidden=${!isOpen}>
      <${Moment} name="Time" revision=${revision} limits=${limits}
        onMove=${(/** @type {number} */ to) => change({ revision: to })}>
        <button aria-pressed=${since !== null} onClick=${compare}>Compare</button>
      <//>
      ${
        since !== null &&
        html`
        <${Moment} name="Since" revision=${since} limits=${limits}
          onMove=${(/** @type {number} */ to) => change({ since: to || (limits?.revision ?? since) })} />`
      }
    </div>
    <div class="past" role="status" hidden=${revision === 0}>
      <strong>Revision ${revision}</strong><span>${time && ` · ${time}`}</span>
      <button onClick=${() => change({ revision: 0 })}>Back to now</button>
    </div>`;
}

/**
 * Revision 0 means the latest.
 * @param {{ name: string, revision: number, limits?: Listing, onMove: (revision: number) => void,
 *   children?: Content }} props
 */
function Moment({ name, revision, limits, onMove, children }) {
  const [oldest, newest] = [limits?.compactRevision ?? 1, limits?.revision ?? 1];
  /** The position of a movement that has not been reported yet. */
  const [moved, setMoved] = useState(/** @type {number | null} */ (null));
  /** The sum of the arrow keys that were pressed before the limits were known. A disabled slider would lose them. */
  const early = useRef(0);
  const clock = useRef(/** @type {HTMLInputElement | null} */ (null));
  const number = useRef(/** @type {HTMLInputElement | null} */ (null));
  const time = useTimeOf(revision);
  const slide = (/** @type {number} */ to) => limits && setMoved(to >= newest ? 0 : Math.max(oldest, to));
  useLayoutEffect(() => {
    const timer = moved === null ? undefined : setTimeout(() => [onMove(moved), setMoved(null)], settleMs);
    return () => clearTimeout(timer);
  }, [moved]);
  useLayoutEffect(
    () => void (early.current !== 0 && slide((revision || newest) + early.current)),
    [limits === undefined],
  );
  useLayoutEffect(() => {
    if (number.current && document.activeElement !== number.current) {
      number.current.value = `${revision || ''}`;
    }

    if (clock.current && revision === 0) {
      clock.current.value = '';
    }
  }, [revision]);

  /** @param {number} wanted */
  const pick = wanted =>
    wanted < oldest
      ? notify(`Revision ${wanted} is no longer in the history. Choose revision ${oldest} or a later one.`, 'bad')
      : onMove(wanted);
  /** @param {number} at */
  const goTo = at =>
    attempt(
      async signal => pick(Number((await query('/kv/revision', null, signal, { search: { at } })).revision)),
      'Revision at that time: ',
    );
  const shown = moved ?? revision;
  const text = shown === 0 ? `now, revision ${newest}` : `revision ${shown}`;
  /** @param {KeyboardEvent} event */
  const press = ({ key }) => {
    early.current += limits ? 0 : (arrows[key] ?? 0);
  };
  /** @param {FieldEvent} event */
  const typeNumber = ({ currentTarget: field }) =>
    field.value !== '' && field.reportValidity() && pick(Number(field.value));
  /** Lists show whole seconds, so a time includes the changes of its second. @param {FieldEvent} event */
  const typeTime = ({ currentTarget: { value } }) => value !== '' && goTo(Date.parse(value) + 999);
  return html`
    <div class="time">
      <span class="muted">${name}</span>
      <input type="range" min=${oldest} max=${newest} value=${shown || newest} aria-label="${name}: revision"
        aria-disabled=${oldest === newest} aria-valuetext=${text} onKeyDown=${press}
        onInput=${(/** @type {FieldEvent} */ event) => slide(Number(event.currentTarget.value))} />
      <output class="moment">${limits && text}${moved === null && time && `, ${time}`}</output>
      <input ref=${number} type="number" min="1" placeholder="Revision" aria-label="${name}: number of the revision"
        onChange=${typeNumber} />
      <input ref=${clock} type="datetime-local" step="1" aria-label="${name}: time" onChange=${typeTime} />
      ${steps.map(
        ([step, hours]) => html`
        <button onClick=${() => goTo(Date.now() - hours * 3_600_000)}>${step}</button>`,
      )}
      <button disabled=${revision === 0} onClick=${() => onMove(0)}>Now</button>
      ${children}
    </div>`;
}
