// State that outlives components, such as that of the cluster, and the hook that follows it.

import { useLayoutEffect, useReducer, useRef } from '../lib/preact.hooks.js';

/** @template {object} State */
export class Store {
  /** @type {Set<() => void>} */
  #listeners = new Set();

  /** @param {State} state */
  constructor(state) {
    this.state = state;
  }

  /** @param {Partial<State>} changes */
  set(changes) {
    this.state = { ...this.state, ...changes };
    for (const listener of [...this.#listeners]) {
      listener();
    }
  }

  /** Returns a function that ends the subscription. @param {() => void} listener */
  subscribe(listener) {
    this.#listeners.add(listener);
    return () => {
      this.#listeners.delete(listener);
    };
  }
}

/**
 * Returns a number, and a function that raises it and so renders the component again.
 * @type {() => [number, () => void]}
 */
export function useCounter() {
  const [count, raise] = useReducer((/** @type {number} */ count) => count + 1, 0);
  return [count, () => raise(null)];
}

/**
 * Returns a part of a store's state, and renders the component again when that part changes.
 * @type {<State extends object, Part>(store: Store<State>, select: (state: State) => Part) => Part}
 */
export function useSelection(store, select) {
  const [, redraw] = useCounter();
  const part = select(store.state);
  const shown = useRef({ part, select });
  shown.current = { part, select };
  useLayoutEffect(() => {
    const check = () => Object.is(shown.current.select(store.state), shown.current.part) || redraw();
    check();
    return store.subscribe(check);
  }, [store]);
  return part;
}

/** @type {<State extends object>(store: Store<State>) => State} */
export function useStore(store) {
  return useSelection(store, state => state);
}
