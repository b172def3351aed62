// The items of the tree of keys. It stores only the opened folders, and reloads only the visible rows when keys change.
// So it stays fast with a million keys, or with 100,000 in a folder.

import { query } from '../../api/calls.js';
import { Store } from '../../api/store.js';
import { after } from '../../text/bytes.js';

/** @import { RowFacts } from '../../api/types.js' */

/**
 * "cut" is the length of the folder's own name, and "next" the first key that is not loaded yet.
 * @typedef {{ start: string, end: string, cut: number, items: Item[], next: string | null, isOpen: boolean }} Folder
 */

/**
 * A key has a row, and any other item a folder.
 * @typedef {{ name: string, row?: RowFacts, folder?: Folder, count?: number, changedAt?: number }} Item
 */

/**
 * Without an item, the row stands for the rest of its folder.
 * @typedef {{ item?: Item, parent: Folder, index: number, level: number }} TreeRow
 */

/**
 * With a search, the tree has only the matching keys.
 * @typedef {{ prefix: string, separator: string, revision: number, search: string, inValues: boolean }} Scope
 */

/** @typedef {{ revision: number, compactRevision: number, hasKeys: boolean }} Listing */

/** Equals the height of .row, which grows with the user's text size. */
export const rowHeight = 2 * Number.parseFloat(getComputedStyle(document.documentElement).fontSize);

/** Number of rows above and below the visible ones that are drawn and reloaded. */
export const margin = 8;

/** Minimum and maximum number of items to load at a time. In between, the items of a folder double. */
const pageMin = 500;
const pageMax = 10_000;

/** @extends {Store<{}>} */
export class KeyTree extends Store {
  /** The items of the open folders. @type {TreeRow[]} */
  rows = [];

  /** The row with the keyboard focus. */
  current = 0;

  /** The element that scrolls. @type {HTMLElement | null} */
  element = null;

  /** Whether keys have changed since the first read. Rows out of sight may then be outdated. */
  hasChanged = false;

  /** The scroll position of the last reload. */
  reloadedTop = 0;

  #scope;
  #signal;
  #openedAt = 0;

  /** The last read. Reads take turns, because each replaces items by their positions. @type {Promise<unknown>} */
  #turn = Promise.resolve();

  /**
   * @param {Scope} scope
   * @param {AbortSignal} signal
   */
  constructor(scope, signal) {
    super({});
    const { prefix, separator } = scope;
    const found = separator === '' ? -1 : prefix.lastIndexOf(separator);
    const cut = found < 0 ? 0 : found + separator.length;
    this.#scope = scope;
    this.#signal = signal;
    /** @type {Folder} */
    this.root = { start: prefix, end: after(prefix), cut, items: [], next: prefix, isOpen: true };
  }

  /**
   * Loads the first items, and later reloads the visible ones. Returns the oldest revision that it has read.
   * @returns {Promise<Listing>}
   */
  read() {
    return this.#inTurn(async () => {
      const page = this.#openedAt === 0 ? await this.#loadNext(this.root) : await this.#reloadVisible();
      // Perhaps only rows that have yet to be loaded are visible.
      const { revision, compactRevision } = page ?? (await this.#list(this.root, 1, this.root.start));
      this.#openedAt ||= revision;
      this.hasChanged ||= revision > this.#openedAt;
      return { revision, compactRevision, hasKeys: this.root.items.length > 0 || this.#scope.search !== '' };
    });
  }

  /** Loads the next items of a folder. @param {Folder} folder */
  more(folder) {
    const { next } = folder;
    return this.#inTurn(async () => folder.next === next && this.#loadNext(folder));
  }

  /**
   * A closed folder is read from its start, because nothing has kept it up to date.
   * @type {(folder: Folder, isOpen: boolean) => Promise<unknown>}
   */
  setOpen(folder, isOpen) {
    return this.#inTurn(async () => {
      if (isOpen && !folder.isOpen) {
        await this.#loadNext(Object.assign(folder, { items: [], next: folder.start }));
      }

      folder.isOpen = isOpen;
    });
  }

  /** Opens the folders above a key or folder, and scrolls to it. @param {string} name */
  async reveal(name) {
    /** @param {Item} item */
    const leadsThere = item => (item.folder ? name.startsWith(item.name) : item.name === name);
    for (let folder = this.root; ;) {
      while (folder.next !== null && !folder.items.some(item => item.name >= name || leadsThere(item))) {
        await this.more(folder);
      }

      const item = folder.items.find(leadsThere);
      if (!item?.folder || item.name === name) {
        return item && this.go(this.rows.findIndex(row => row.item === item));
      }

      folder = item.folder;
      await this.setOpen(folder, true);
    }
  }

  /** Moves the keyboard focus to a row, which the view then scrolls to. @param {number} at */
  go(at) {
    this.current = Math.max(0, Math.min(at, this.rows.length - 1));
    this.set({ move: {} });
  }

  /** Returns the first and the last row to draw. */
  drawn() {
    const first = Math.max(0, Math.floor((this.element?.scrollTop ?? 0) / rowHeight) - margin);
    const count = Math.ceil((this.element?.clientHeight ?? 0) / rowHeight) + 2 * margin;
    return [first, Math.min(this.rows.length - 1, first + count)];
  }

  /** @type {<T>(read: () => Promise<T>) => Promise<T>} */
  #inTurn(read) {
    const result = this.#turn.then(read).finally(() => this.#arrange());
    this.#turn = Promise.allSettled([result]);
    return result;
  }

  /**
   * @param {Folder} folder
   * @param {number} limit
   * @param {string} start
   */
  async #list(folder, limit, start, end = folder.end) {
    const { revision, separator, search, inValues } = this.#scope;
    const range = { key: btoa(start || '\0'), rangeEnd: btoa(end), revision, limit };
    const page = await (search === ''
      ? query('/console/api/folder', { ...range, prefixLength: folder.cut, separator: btoa(separator) }, this.#signal)
      : query('/console/api/search', { ...range, text: btoa(search), inValues }, this.#signal));
    /** @type {Item[]} */
    const items = page.items.map(item =>
      'key' in item
        ? { name: atob(item.key), row: item.row }
        : { name: atob(item.folder), folder: folderOf(atob(item.folder), folder), count: item.count },
    );
    return { ...page, items, next: page.next === undefined ? null : atob(page.next) };
  }

  /** @param {Folder} folder */
  async #loadNext(folder) {
    if (folder.next === null) {
      return null;
    }

    const page = await this.#list(folder, Math.min(Math.max(pageMin, folder.items.length), pageMax), folder.next);
    folder.items.push(...page.items);
    folder.next = page.next;
    return page;
  }

  /** Returns the first response. */
  async #reloadVisible() {
    this.reloadedTop = this.element?.scrollTop ?? 0;
    const [first, last] = this.drawn();
    const visible = this.rows.length === 0 ? [{ parent: this.root, index: 0 }] : this.rows.slice(first, last + 1);
    const pages = [];
    for (const [folder, rows] of Map.groupBy(visible, row => row.parent)) {
      pages.push(await this.#reloadPart(folder, rows[0].index, rows[rows.length - 1].index));
    }

    return pages.find(Boolean);
  }

  /**
   * @param {Folder} folder
   * @param {number} from
   * @param {number} to
   */
  async #reloadPart(folder, from, to) {
    const before = folder.items.slice(from, to + 1);
    const following = folder.items[to + 1]?.name ?? folder.next;
    const start = from === 0 ? folder.start : folder.items[from]?.name;
    if (start === undefined || start === following) {
      return null;
    }

    // A search takes several requests, and the rows stay until the last one.
    const page = await this.#list(folder, pageMax, start, following ?? folder.end);
    while (page.next !== null && page.items.length < pageMax) {
      const { items, next } = await this.#list(folder, pageMax, page.next, following ?? folder.end);
      Object.assign(page, { items: page.items.concat(items), next });
    }

    const known = new Map(before.map(item => [item.name, item]));
    folder.items.splice(from, before.length, ...page.items.map(item => renew(known.get(item.name), item)));
    if (page.next !== null) {
      folder.items.length = from + page.items.length;
      folder.next = page.next;
    }

    return page;
  }

  /** Converts the open folders to rows. The keyboard focus stays with its item. */
  #arrange() {
    const name = this.rows[this.current]?.item?.name;
    this.rows = this.#openedAt === 0 ? [] : addRows([], this.root, 1);
    if (this.rows[this.current]?.item?.name !== name) {
      const moved = this.rows.findIndex(row => row.item?.name === name);
      this.current =
        moved < 0 || name === undefined ? Math.max(0, Math.min(this.current, this.rows.length - 1)) : moved;
    }

    this.set({});
  }
}

/** @type {(rows: TreeRow[], parent: Folder, level: number) => TreeRow[]} */
function addRows(rows, parent, level) {
  for (const [index, item] of parent.items.entries()) {
    rows.push({ item, parent, index, level });
    if (item.folder?.isOpen) {
      addRows(rows, item.folder, level + 1);
    }
  }

  if (parent.next !== null) {
    rows.push({ parent, index: parent.items.length, level });
  }

  return rows;
}

/**
 * Updates an item. A folder keeps its content, because it may be open, or a click may be opening it.
 * @type {(old: Item | undefined, item: Item) => Item}
 */
function renew(old, item) {
  if (old && old.row?.modRevision === item.row?.modRevision && old.count === item.count) {
    return old;
  }

  const folder = item.folder && (old?.folder ?? item.folder);
  return { ...item, folder, changedAt: folder?.isOpen ? undefined : performance.now() };
}

/**
 * Returns the part of a folder that is within its parent.
 * @type {(name: string, parent: { start: string, end: string }) => Folder}
 */
export function folderOf(name, parent) {
  const [start, end] = [name < parent.start ? parent.start : name, after(name)];
  const isLonger = end === '\0' || (parent.end !== '\0' && parent.end < end);
  return { start, end: isLonger ? parent.end : end, cut: name.length, items: [], next: start, isOpen: false };
}
