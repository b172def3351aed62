// Shows the tree of keys, and draws only its visible rows.

import { useStore } from '../../api/store.js';
import { useData } from '../../api/use-data.js';
import { useSignal } from '../../components/hooks.js';
import { html } from '../../components/html.js';
import { labelled } from '../../components/labels.js';
import { loaded } from '../../components/loaded.js';
import { attempt } from '../../components/notices.js';
import { useLayoutEffect, useMemo, useRef } from '../../lib/preact.hooks.js';
import { fromText, label } from '../../text/bytes.js';
import { showListedSize, showNumber } from '../../text/format.js';
import { KeyTree, margin, rowHeight } from './tree-model.js';

/** @import { Rights } from '../../api/rights.js' */
/** @import { Data } from '../../api/use-data.js' */
/** @import { Content } from '../../components/html.js' */
/** @import { Folder, Item, Listing, TreeRow } from './tree-model.js' */
/** @import { Browser, View } from './view.js' */

/** Delay after scrolling before the rows that have become visible are read again. */
const settleMs = 150;

/** How long a changed row is highlighted. */
const flashMs = 1_500;

/**
 * Loads the tree of a view, and keeps it current. It shows the selected name at first, and whenever "reveals" changes.
 * @type {(view: View, rights: Rights, reveals: number) => { tree: KeyTree, data: Data<Listing> }}
 */
export function useTree(view, rights, reveals) {
  const { prefix, separator, revision, search, inValues } = view;
  const subject = [separator, revision, search, inValues, JSON.stringify(rights.read)];
  const signal = useSignal(subject);
  const scope = { prefix, revision, inValues, separator: fromText(separator), search: fromText(search) };
  const tree = useMemo(() => new KeyTree(scope, signal), subject);
  const request = useMemo(
    () => ({ name: view.key ?? view.folder, isDone: false }),
    [tree, reveals, view.since === null],
  );
  const read = async () => {
    const listing = await tree.read();
    if (!request.isDone && request.name !== prefix && request.name.startsWith(prefix) && search === '') {
      await tree.reveal(request.name);
    }

    request.isDone = true;
    return listing;
  };
  return {
    tree,
    data: useData(read, [tree], { refreshOn: [request], watch: revision === 0 ? rights.readable(prefix) : null }),
  };
}

/** @param {{ browser: Browser, tree: KeyTree, data: Data<Listing> }} props */
export function Tree({ browser, tree, data }) {
  const { view, rights, pick } = browser;
  const { move } = /** @type {{ move?: object }} */ (useStore(tree));
  const { ref, scroll } = useScrolling(tree, move, view.revision === 0 ? data.reload : null);
  const selected = view.key ?? view.folder;
  const isSearch = view.search !== '';
  const [first, last] = tree.drawn();
  const rows = tree.rows.slice(first, last + 1).map((row, offset) => {
    const at = first + offset;
    const style = { transform: `translateY(${at * rowHeight}px)`, paddingInlineStart: `${row.level * 1.1 - 0.6}rem` };
    const common = { key: at, id: `row-${at}`, role: 'treeitem', 'aria-level': row.level, style };
    return row.item
      ? html`<div ...${common} ...${attributesOf(row, row.item, at === tree.current, selected)}
        onClick=${() => activate(browser, tree, at)}>
          ${showItem(row.item, row.parent === tree.root ? 0 : row.parent.cut, fromText(view.search))}
        </div>`
      : html`<div ...${common} class="row muted"><${Rest} tree=${tree} folder=${row.parent}
        isSearch=${isSearch} /></div>`;
  });
  const states = {
    isPart: true,
    loading: 'Loading …',
    // The frame reports an outage, and a note would move the rows.
    outdated: tree.rows.length > 0 && data.error && 'isLost' in data.error && data.error.isLost ? null : undefined,
    isEmpty: () => tree.rows.length === 0,
    empty: isSearch ? 'No keys match.' : 'There are no keys here.',
    unreadable:
      !rights.readsAll(view.prefix) &&
      (isSearch ? 'No keys match that you may read.' : 'There are no keys here that you may read.'),
  };
  const height = `${tree.rows.length * rowHeight}px`;
  return html`
    <div class="tree-box">
      ${
        view.prefix === '' &&
        html`
        <button class="plain all-keys" aria-pressed=${view.key === null && view.folder === ''}
          onClick=${() => pick('', true)}>All keys</button>`
      }
      ${loaded(data, states, () => null)}
      <div ref=${ref} class="tree" role="tree" tabindex="0" aria-label="Keys"
        hidden=${data.error !== null && !data.value}
        aria-activedescendant=${tree.current >= first && tree.current <= last ? `row-${tree.current}` : null}
        style=${{ '--rows-height': height }} onScroll=${scroll}
          onKeyDown=${(/** @type {KeyboardEvent} */ event) => press(browser, tree, event)}>
        <div class="rows" style=${{ height }}>${rows}</div>
      </div>
    </div>`;
}

/**
 * Draws and reloads the rows that come into sight, and scrolls to the current row after a move.
 * @type {(tree: KeyTree, move: object | undefined, reload: (() => void) | null) => { ref: object, scroll: () => void }}
 */
function useScrolling(tree, move, reload) {
  const ref = useRef(/** @type {HTMLElement | null} */ (null));
  const settling = useRef(0);
  useLayoutEffect(() => {
    const element = /** @type {HTMLElement} */ (ref.current);
    const resized = new ResizeObserver(() => tree.set({}));
    tree.element = element;
    resized.observe(element);
    return () => resized.disconnect();
  }, [tree]);
  useLayoutEffect(() => {
    const element = /** @type {HTMLElement} */ (ref.current);
    const top = tree.current * rowHeight;
    element.scrollTop = Math.min(top, Math.max(element.scrollTop, top + rowHeight - element.clientHeight));
    tree.set({});
  }, [tree, move]);
  const reloadSoon = () => {
    clearTimeout(settling.current);
    settling.current = tree.hasChanged && reload ? setTimeout(reload, settleMs) : 0;
  };
  // Closing a folder also brings rows into sight.
  const count = useRef(0);
  useLayoutEffect(() => {
    if (tree.rows.length < count.current) {
      reloadSoon();
    }

    count.current = tree.rows.length;
  }, [tree.rows.length]);
  const scroll = () => {
    tree.set({});
    if (Math.abs((ref.current?.scrollTop ?? 0) - tree.reloadedTop) > (margin - 1) * rowHeight) {
      reloadSoon();
    }
  };
  return { ref, scroll };
}

/**
 * The last row of a partly loaded folder loads more items when it is drawn.
 * @param {{ tree: KeyTree, folder: Folder, isSearch: boolean }} props
 */
function Rest({ tree, folder, isSearch }) {
  const data = useData(() => tree.more(folder), [folder, folder.next]);
  return loaded(data, { isPart: true, loading: isSearch ? 'Searching …' : 'Loading …' }, () => null);
}

/** @type {(row: TreeRow, item: Item, isCurrent: boolean, selected: string) => object} */
function attributesOf({ parent, index }, { name, folder, changedAt = -flashMs }, isCurrent, selected) {
  return {
    class: `row${isCurrent ? ' current' : ''}${performance.now() - changedAt < flashMs ? ' changed' : ''}`,
    'aria-posinset': index + 1,
    'aria-setsize': parent.next === null ? parent.items.length : -1,
    'aria-expanded': folder?.isOpen,
    'aria-selected': name === selected,
    title: label(name),
  };
}

/** @type {(item: Item, cut: number, search: string) => Content} */
function showItem({ name, row, count }, cut, search) {
  return html`
    <span class=${row ? 'twisty none' : 'twisty'} aria-hidden="true" />
    <span class="name">${
      name.length === cut
        ? html`
      <i>the folder’s own key</i>`
        : marked(name.slice(cut), search)
    }</span>
    <span class="muted">${row ? showListedSize(row) : count !== undefined && showNumber(count)}</span>`;
}

/** Highlights the searched text in a name. @type {(name: string, search: string) => Content} */
function marked(name, search) {
  const lower = (/** @type {string} */ text) => text.replace(/[A-Z]/g, letter => letter.toLowerCase());
  const at = search === '' ? -1 : lower(name).indexOf(lower(search));
  const end = at + search.length;
  return at < 0
    ? labelled(name)
    : html`${labelled(name.slice(0, at))}<mark>${labelled(name.slice(at, end))}</mark>${labelled(name.slice(end))}`;
}

/** Selects a row, and opens or closes its folder. @type {(browser: Browser, tree: KeyTree, at: number) => void} */
export function activate({ pick }, tree, at) {
  const item = tree.rows[at]?.item;
  tree.go(at);
  if (item) {
    toggle(tree, item.folder);
    pick(item.name, item.folder !== undefined);
  }
}

/** @type {(tree: KeyTree, folder?: Folder) => void} */
function toggle(tree, folder) {
  if (folder) {
    void attempt(() => tree.setOpen(folder, !folder.isOpen));
  }
}

/** Handles the standard keys of tree views. @type {(browser: Browser, tree: KeyTree, event: KeyboardEvent) => void} */
function press(browser, tree, event) {
  const { rows, current } = tree;
  const folder = rows[current]?.item?.folder;
  const page = Math.floor((tree.element?.clientHeight ?? 0) / rowHeight) - 1;
  const goToParent = () => tree.go(rows.findIndex(({ item }) => item?.folder === rows[current].parent));
  /** @type {Record<string, () => void>} */
  const keys = {
    ArrowDown: () => tree.go(current + 1),
    ArrowUp: () => tree.go(current - 1),
    PageDown: () => tree.go(current + page),
    PageUp: () => tree.go(current - page),
    Home: () => tree.go(0),
    End: () => tree.go(rows.length - 1),
    Enter: () => activate(browser, tree, current),
    ' ': () => activate(browser, tree, current),
    ArrowRight: () => (folder?.isOpen ? tree.go(current + 1) : toggle(tree, folder)),
    ArrowLeft: () => (folder?.isOpen ? toggle(tree, folder) : goToParent()),
  };
  if (Object.hasOwn(keys, event.key) && !event.ctrlKey && !event.altKey && !event.metaKey) {
    event.preventDefault();
    keys[event.key]();
  }
}
