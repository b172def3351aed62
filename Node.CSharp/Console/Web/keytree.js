// The tree of keys. It stores only the opened folders, draws only the visible rows, and reloads only those when keys
// change. So it stays fast with a million keys, or with 100,000 in a folder.

import { call } from './api.js';
import { after, label, labelled } from './bytes.js';
import { explain } from './change.js';
import { fill, make, setAttributes, setText, showListedSize } from './dom.js';

/** Equals the height of .row, which grows with the user's text size. */
const rowHeight = 2 * parseFloat(getComputedStyle(document.documentElement).fontSize);

/** Minimum and maximum number of folder items to load at a time. In between, load as many as there already are. */
const pageMin = 500;
const pageMax = 10_000;

/** Number of rows to draw above and below the visible ones. */
const margin = 8;

/** Delay after scrolling before the rows that have become visible are read again. */
const settleMs = 150;

/** How long a changed row is highlighted. */
const flashMs = 1_500;

/**
 * Creates a tree: { element, open(view), refresh(), select(name), reveal(name), enter(isPicked) }. A view is { start, end, cut, separator,
 * revision, search, inValues }: a key range, the length of the folder's own name in bytes, the separator of folder names,
 * and a past revision or 0. With a search, the tree lists only the keys that contain this text, or whose values do.
 * onpick(name, isFolder) is called for the selected key or folder.
 */
export function makeTree(onpick, signal) {
  const canvas = make('div', { class: 'rows' });
  const notice = make('p', { class: 'muted', role: 'status' });
  const tree = make('div', {
    class: 'tree', role: 'tree', tabindex: 0, 'aria-label': 'Keys',
    onscroll: scroll, onkeydown: press, onclick: click,
  }, canvas);
  const element = make('div', { class: 'tree-box' }, tree, notice);
  new ResizeObserver(schedule).observe(tree);

  /** The drawn elements by row number. They are reused, so that a click is not lost when the tree is updated. */
  const lines = new Map();

  let view;
  /** Null until the first response. */
  let root = null;
  let rows = [];
  let current = 0;
  let selected = null;
  let isScheduled = false;
  /** The last read. Reads take turns, because each replaces items by their positions. */
  let turn = Promise.resolve();
  /** Whether keys have changed since the view was opened. Rows out of sight may then be outdated. */
  let hasChanged = false;
  let [openedAt, settling] = [0, null];
  /** The scroll position of the last reload, which included a margin. */
  let reloadedTop = 0;

  return { element, open, refresh, hasKeys, select, reveal, enter };

  /** Shows a key range. Returns the latest revision and the oldest one that can be read. */
  async function open(next) {
    const folder = { start: next.start, end: next.end, cut: next.cut, items: [], next: next.start };
    const isSame = view && ['start', 'separator', 'search', 'inValues'].every(part => view[part] === next[part]);
    // A slow read of the previous view must not delay this one.
    [view, turn] = [next, Promise.resolve()];
    if (!isSame) {
      // Do not leave the rows of the previous view next to the new one.
      [root, current, tree.scrollTop] = [null, 0, 0];
      arrange();
    }

    const answer = await more(folder);
    if (view === next && !signal.aborted) {
      [root, openedAt, hasChanged] = [folder, answer.revision, false];
      arrange();
    }

    return answer;
  }

  async function list(folder, limit, start = folder.start, end = folder.end) {
    const range = { key: btoa(start || '\0'), rangeEnd: btoa(end), revision: view.revision, limit };
    const answer = await (view.search === ''
      ? call('/console/api/folder', { ...range, prefixLength: folder.cut, separator: btoa(view.separator) }, signal)
      : call('/console/api/search', { ...range, text: btoa(view.search), inValues: view.inValues }, signal));
    return {
      ...answer,
      next: answer.next === undefined ? null : atob(answer.next),
      items: answer.items.map(item => item.folder === undefined
        ? { name: atob(item.key), ...item.row }
        : folderOf(atob(item.folder), folder, item.count)),
    };
  }

  /** Reads a part that was loaded before. A search takes several requests, and the rows stay until the last one. */
  async function listPart(folder, start, end) {
    const asked = view;
    const answer = await list(folder, pageMax, start, end);
    while (answer.next !== null && answer.items.length < pageMax && view === asked) {
      const { items, next } = await list(folder, pageMax, answer.next, end);
      Object.assign(answer, { items: answer.items.concat(items), next });
    }

    return answer;
  }

  /** Loads the next items of a folder. */
  async function more(folder) {
    if (folder.reading) {
      return folder.reading;
    }

    folder.reading = inTurn(async () => {
      if (folder.next === null) {
        return null;
      }

      const limit = Math.min(Math.max(pageMin, folder.items.length), pageMax);
      const answer = await list(folder, limit, folder.next);
      folder.items.push(...answer.items);
      folder.next = answer.next;
      return answer;
    });
    try {
      return await folder.reading;
    } finally {
      folder.reading = null;
    }
  }

  function inTurn(read) {
    const result = turn.then(read);
    turn = result.catch(() => {});
    return result;
  }

  function hasKeys() {
    return root?.items.length > 0;
  }

  /** Reloads the visible rows. Returns the oldest revision that it has read. */
  function refresh() {
    return inTurn(reloadVisible);
  }

  function scroll() {
    schedule();
    if (Math.abs(tree.scrollTop - reloadedTop) > (margin - 1) * rowHeight) {
      refreshSoon();
    }
  }

  function refreshSoon() {
    clearTimeout(settling);
    if (hasChanged && view.revision === 0) {
      // The page reports a failure at the next change, when it reads the same rows.
      settling = setTimeout(() => refresh().catch(error => console.debug(error)), settleMs);
    }
  }

  async function reloadVisible() {
    arrange();
    reloadedTop = tree.scrollTop;
    const [first, last] = drawn();
    const folders = new Map();
    for (const row of rows.slice(first, last + 1)) {
      const seen = folders.get(row.folder) ?? [row.index, row.index];
      folders.set(row.folder, [Math.min(seen[0], row.index), Math.max(seen[1], row.index)]);
    }

    if (folders.size === 0 && root !== null) {
      folders.set(root, [0, 0]);
    }

    let revision = 0;
    for (const [folder, [from, to]] of folders) {
      const before = folder.items.slice(from, to + 1);
      const following = folder.items[to + 1]?.name ?? folder.next;
      const start = from === 0 ? folder.start : folder.items[from]?.name;
      if (start === undefined || start === following) {
        continue;
      }

      const answer = await listPart(folder, start, following ?? folder.end);
      revision ||= answer.revision;
      const known = new Map(before.map(item => [item.name, item]));
      const items = answer.items.map(item => renew(known.get(item.name), item));
      folder.items.splice(from, before.length, ...items);
      if (answer.next !== null) {
        folder.items.length = from + items.length;
        folder.next = answer.next;
      }
    }

    hasChanged ||= revision > openedAt;
    if (!signal.aborted) {
      arrange();
    }

    // Only rows that have yet to be loaded are visible.
    return revision || (await list({ ...view }, 1)).revision;
  }

  /** Updates an item, and keeps it open if it was open. */
  function renew(old, item) {
    if (old && old.modRevision === item.modRevision && old.count === item.count) {
      return old;
    }

    // A folder stays the same object, because a click may be opening it.
    const isFolder = old && old.modRevision === undefined && item.modRevision === undefined;
    return Object.assign(isFolder ? old : {}, item, !old?.isOpen && { changedAt: performance.now() });
  }

  /** Converts the open folders to a flat list of rows. */
  function arrange() {
    const key = rows[current]?.item?.name;
    rows = [];
    const add = (folder, level) => {
      folder.items.forEach((item, index) => {
        rows.push({ item, folder, index, level });
        if (item.isOpen) {
          add(item, level + 1);
        }
      });
      if (folder.next !== null) {
        rows.push({ folder, index: folder.items.length, level });
      }
    };
    if (root) {
      add(root, 1);
    }

    if (rows[current]?.item?.name !== key) {
      const moved = rows.findIndex(row => row.item?.name === key);
      current = moved < 0 ? Math.max(0, Math.min(current, rows.length - 1)) : moved;
    }

    canvas.style.height = `${rows.length * rowHeight}px`;
    tree.style.setProperty('--rows-height', canvas.style.height);
    draw();
  }

  function schedule() {
    if (!isScheduled) {
      isScheduled = true;
      requestAnimationFrame(() => {
        isScheduled = false;
        draw();
      });
    }
  }

  function drawn() {
    const first = Math.max(0, Math.floor(tree.scrollTop / rowHeight) - margin);
    return [first, Math.min(rows.length - 1, first + Math.ceil(tree.clientHeight / rowHeight) + 2 * margin)];
  }

  function draw() {
    const [first, last] = drawn();
    const children = [];
    for (const at of lines.keys()) {
      if (at < first || at > last) {
        lines.delete(at);
      }
    }

    for (let at = first; at <= last; at++) {
      const line = lines.get(at) ?? make('div', { id: `row-${at}`, role: 'treeitem', 'data-at': at });
      lines.set(at, line);
      line.style.transform = `translateY(${at * rowHeight}px)`;
      line.style.paddingInlineStart = `${rows[at].level * 1.1 - 0.6}rem`;
      (rows[at].item ? drawItem : drawRest)(line, rows[at], at);
      children.push(line);
    }

    if (children.length !== canvas.childElementCount || children.some((child, at) => child !== canvas.children[at])) {
      fill(canvas, children);
    }

    setText(notice, rows.length > 0 ? '' : root === null ? 'Loading …' : view.search !== '' ? 'No keys match.' : 'There are no keys here.');
    setAttributes(tree, { 'aria-activedescendant': lines.has(current) && `row-${current}` });
  }

  function drawItem(line, { item, folder, index, level }, at) {
    const isFolder = item.modRevision === undefined;
    setAttributes(line, {
      class: `row${at === current ? ' current' : ''}${performance.now() - item.changedAt < flashMs ? ' changed' : ''}`,
      'aria-level': level,
      'aria-posinset': index + 1,
      'aria-setsize': folder.next === null ? folder.items.length : -1,
      'aria-expanded': isFolder && String(item.isOpen ?? false),
      'aria-selected': String(item.name === selected),
      title: label(item.name),
    });
    const size = isFolder ? item.count?.toLocaleString('en') ?? '' : showListedSize(item);
    if (line.item === item.name && line.folder === folder) {
      setText(line.lastChild, size);
      return;
    }

    [line.item, line.folder] = [item.name, folder];
    const name = item.name.slice(folder === root ? 0 : folder.cut);
    fill(line,
      make('span', { class: isFolder ? 'twisty' : 'twisty none', 'aria-hidden': 'true' }),
      make('span', { class: 'name' }, name === '' ? make('i', null, 'the folder’s own key') : marked(name, view.search)),
      make('span', { class: 'muted' }, size));
  }

  /** The last row of a partly loaded folder. When it becomes visible, more items are loaded. */
  function drawRest(line, { folder, level }) {
    setAttributes(line, { class: 'row muted', 'aria-level': level, 'aria-expanded': null, title: null });
    line.item = null;
    fill(line, view.search === '' ? 'Loading …' : 'Searching …');
    if (!folder.reading) {
      more(folder).then(arrange, error => signal.aborted || fill(line, explain(error)));
    }
  }

  async function toggle(item) {
    const opens = !item.isOpen;
    if (opens) {
      await load(item);
    }

    item.isOpen = opens;
    arrange();
    refreshSoon();
  }

  /** Reads a closed folder from its start, because nothing has kept its items up to date. */
  async function load(folder) {
    await inTurn(() => folder.isOpen || Object.assign(folder, { items: [], next: folder.start }));
    await more(folder);
  }

  function activate(at) {
    go(at);
    const item = rows[at]?.item;
    if (!item) {
      return;
    }

    const isFolder = item.modRevision === undefined;
    if (isFolder) {
      toggle(item);
    }

    select(item.name);
    onpick(item.name, isFolder);
  }

  function select(name) {
    selected = name;
    schedule();
  }

  /** Opens the folders above a key or folder and scrolls to it. */
  async function reveal(key) {
    let folder = root;
    while (folder) {
      const isReached = () => folder.next === null || folder.items.some(({ name }) => name >= key || (name.length > folder.cut && key.startsWith(name)));
      while (!isReached() && !signal.aborted) {
        await more(folder);
      }

      const item = folder.items.find(({ name, modRevision }) => modRevision === undefined ? key.startsWith(name) : name === key);
      if (item?.modRevision !== undefined || !item || item.name === key) {
        arrange();
        const at = rows.findIndex(row => row.item === item);
        return item && at >= 0 && go(at);
      }

      if (!item.isOpen) {
        await load(item);
      }

      item.isOpen = true;
      folder = item;
    }
  }

  /** Moves the focus to the first row, and selects it if isPicked. */
  function enter(isPicked) {
    if (rows[0]?.item) {
      tree.focus();
      isPicked ? activate(0) : go(0);
    }
  }

  function click(event) {
    const row = event.target.closest('[data-at]');
    if (row) {
      activate(Number(row.dataset.at));
    }
  }

  /** Moves the keyboard focus to a row, and scrolls to it. */
  function go(at) {
    current = Math.max(0, Math.min(at, rows.length - 1));
    const [top, bottom] = [current * rowHeight, (current + 1) * rowHeight];
    if (top < tree.scrollTop) {
      tree.scrollTop = top;
    } else if (bottom > tree.scrollTop + tree.clientHeight) {
      tree.scrollTop = bottom - tree.clientHeight;
    }

    draw();
  }

  /** Handles the standard keys of tree views. */
  function press(event) {
    const row = rows[current];
    const page = Math.floor(tree.clientHeight / rowHeight) - 1;
    const keys = {
      ArrowDown: () => go(current + 1),
      ArrowUp: () => go(current - 1),
      PageDown: () => go(current + page),
      PageUp: () => go(current - page),
      Home: () => go(0),
      End: () => go(rows.length - 1),
      Enter: () => activate(current),
      ' ': () => activate(current),
      ArrowRight: () => row?.item?.isOpen ? go(current + 1) : row?.item && row.item.modRevision === undefined && toggle(row.item),
      ArrowLeft: () => row?.item?.isOpen ? toggle(row.item) : go(rows.findIndex(({ item }) => item && item === row?.folder)),
    };
    if (Object.hasOwn(keys, event.key) && !event.ctrlKey && !event.altKey && !event.metaKey) {
      event.preventDefault();
      keys[event.key]();
    }
  }
}

/** Creates elements for a name, with the searched text highlighted. */
function marked(name, search) {
  const lower = text => text.replace(/[A-Z]/g, letter => letter.toLowerCase());
  const at = search === '' ? -1 : lower(name).indexOf(lower(search));
  const end = at + search.length;
  return at < 0 ? labelled(name) : [labelled(name.slice(0, at)), make('mark', null, labelled(name.slice(at, end))), labelled(name.slice(end))];
}

/** Returns the part of a folder that is within its parent. */
export function folderOf(name, { start, end }, count) {
  const own = after(name);
  return {
    name,
    start: name < start ? start : name,
    end: own === '\0' || (end !== '\0' && end < own) ? end : own,
    cut: name.length,
    count,
  };
}
