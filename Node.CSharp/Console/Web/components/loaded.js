// Shows the state of data: loading, failed, outdated, empty, or empty as far as the user may read. Pages get the value
// only through this component, so none can say "empty" before a successful read.

import { cluster, outage } from '../api/cluster.js';
import { explain, isDenied, isUnavailable } from '../api/errors.js';
import { user } from '../api/login.js';
import { useSelection } from '../api/store.js';
import { html } from './html.js';

/** @import { Rights } from '../api/rights.js' */
/** @import { Data } from '../api/use-data.js' */
/** @import { Content } from './html.js' */

/**
 * @template T
 * @typedef {object} States
 * @property {boolean} [isPart] whether the data is only a part of its page, and so gets smaller notes
 * @property {string} [loading]
 * @property {string | null} [outdated] replaces the note above an outdated value; null for none
 * @property {(value: T) => boolean} [isEmpty]
 * @property {Content} [empty] the sentence for an empty value
 * @property {string | false} [unreadable] replaces that sentence if the user may not read everything
 * @property {{ rights: Data<Rights>, prefix: string }} [scope] decides whether that is so
 * @property {Content} [actions] what the user can do about an empty value
 */

/**
 * The types of the value are checked in a call, but not in a template.
 * @type {<T>(data: Data<T>, states: States<T>, show: (value: T) => Content) => Content}
 */
export function loaded(data, states, show) {
  return html`<${Loaded} data=${data} states=${states} show=${show} />`;
}

/** @type {<T>(props: { data: Data<T>, states: States<T>, show: (value: T) => Content }) => Content} */
function Loaded({ data, states, show }) {
  const problem = useSelection(cluster, outage);
  const isEmpty = data.value !== undefined && states.isEmpty?.(data.value) === true;
  // What an empty result means depends on the permissions.
  const rights = isEmpty ? states.scope?.rights : undefined;
  const { value, error } = rights && !rights.value ? { value: undefined, error: rights.error } : data;
  // A member without a quorum may lack what the others have, so its empty result means nothing.
  if (problem && (value === undefined || isEmpty) && (!error || isUnavailable(error))) {
    return note('outage', `${problem.text}: the node cannot serve this right now. Retrying automatically.`, states);
  }

  if (error && (value === undefined || isEmpty)) {
    return failure(error, data.reload, states);
  }

  if (value === undefined) {
    const text = states.loading ?? (states.isPart ? 'Reading …' : 'Loading …');
    return html`<p class="muted" role="status" data-state="loading">${text}</p>`;
  }

  const { outdated = error && `This is out of date (${error.message.replace(/\.$/, '')}).` } = states;
  return [
    error && outdated && html`<p class="notice warn" role="status" data-state="outdated">${outdated}</p>`,
    isEmpty ? empty(states) : show(value),
  ];
}

/** @type {<T>(error: Error, retry: () => void, states: States<T>) => Content} */
function failure(error, retry, states) {
  const state = isDenied(error) ? 'refused' : 'failed';
  if (states.isPart) {
    return note(state, explain(error), states);
  }

  let text = `This page cannot be shown. ${explain(error)}`;
  if (isDenied(error)) {
    text = `${user() ?? 'You'} does not have permission to see this.`;
  } else if (isUnavailable(error)) {
    text = `The node cannot serve this page right now (${error.message}). Retrying automatically.`;
  }

  return note(state, [text, html`<button onClick=${retry}>Try again</button>`], states);
}

/** @type {(state: string, content: Content, states: { isPart?: boolean }) => Content} */
function note(state, content, { isPart }) {
  return html`<p class=${isPart ? 'fault' : 'notice bad'} role="alert" data-state=${state}>${content}</p>`;
}

/** @type {<T>(states: States<T>) => Content} */
function empty({ isPart, empty: sentence, unreadable, scope, actions }) {
  const isHidden = unreadable && !scope?.rights.value?.readsAll(scope.prefix);
  const [state, text] = isHidden ? ['unreadable', unreadable] : ['empty', sentence];
  if (isPart && !actions) {
    return html`<p class="muted" role="status" data-state=${state}>${text}</p>`;
  }

  return html`
    <div class=${isPart ? 'empty' : 'empty card'} data-state=${state}>
      <p>${text}</p>
      <div class="choices">${actions}</div>
    </div>`;
}
