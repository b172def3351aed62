// Creates and updates elements. Text is never parsed as HTML, so keys and values can safely contain anything.

/**
 * Creates an element: make('a', { href: '#/keys', class: 'wide', onclick: open }, 'Keys', icon). Attributes that are
 * null, undefined or false are omitted, and true means an attribute without a value. Names that start with "on" add
 * event listeners.
 */
export function make(name, attributes, ...children) {
  const element = document.createElement(name);
  for (const [key, value] of Object.entries(attributes ?? {})) {
    if (key.startsWith('on')) {
      element.addEventListener(key.slice(2), value);
    } else if (value !== null && value !== undefined && value !== false) {
      element.setAttribute(key, value === true ? '' : value);
    }
  }

  element.append(...flat(children));
  return Object.keys(attributes ?? {}).some(key => key.startsWith('on')) ? asControl(element) : element;
}

/** Marks an element with event listeners, which update() can only keep or replace as a whole. */
function asControl(element) {
  return Object.assign(element, { markup: element.outerHTML });
}

/**
 * Like fill(), but changes only what differs, so that the focus, selected text and open menus survive. Every refresh
 * uses this. A control with the same markup keeps its old listeners, so its markup must identify its subject.
 */
export function update(element, ...children) {
  const [old, fresh] = [[...element.childNodes], [...make('div', null, children).childNodes]];
  old.slice(fresh.length).forEach(node => node.remove());
  fresh.forEach((node, at) => at < old.length ? updateNode(old[at], node) : element.append(node));
}

function updateNode(old, fresh) {
  const openMenu = old.markup && old.querySelector(':popover-open');
  if (openMenu) {
    openMenu.ontoggle = () => old.isConnected && updateNode(old, fresh);
  } else if (old.nodeName !== fresh.nodeName || old.markup !== fresh.markup) {
    const hasFocus = old.contains(document.activeElement);
    old.replaceWith(fresh);
    if (hasFocus && old.markup && fresh.markup) {
      (fresh.querySelector('button') ?? fresh).focus({ preventScroll: true });
    }
  } else if (old instanceof Text) {
    setText(old, fresh.data);
  } else if (!old.markup) {
    // The user opens and closes details.
    const names = new Set([...old.getAttributeNames(), ...fresh.getAttributeNames()].filter(name => name !== 'open'));
    setAttributes(old, Object.fromEntries([...names].map(name => [name, fresh.getAttribute(name)])));
    update(old, [...fresh.childNodes]);
  }
}

/** Updates the attributes that differ, and removes those that are null or false. */
export function setAttributes(element, attributes) {
  for (const [name, value] of Object.entries(attributes)) {
    if (value === null || value === false) {
      element.removeAttribute(name);
    } else if (element.getAttribute(name) !== String(value)) {
      element.setAttribute(name, value);
    }
  }
}

/** Replaces the content of an element. */
export function fill(element, ...children) {
  element.replaceChildren(...flat(children));
  return element;
}

/** Sets the text only if it differs, to avoid unnecessary redraws. */
export function setText(element, text) {
  if (element.textContent !== String(text)) {
    element.textContent = text;
  }
}

/**
 * Creates a table that adapts to narrow screens: table('Members', ['name', 'role'], [[name, role], …]). A cell is
 * text, an element, or an array of them. The heading "Actions" is only for screen readers.
 */
export function table(caption, headings, rows) {
  return make('div', { class: 'scroll', tabindex: 0, role: 'region', 'aria-label': caption },
    make('table', null,
      make('thead', null, make('tr', null, headings.map(heading =>
        make('th', { scope: 'col', 'data-heading': heading }, heading === 'Actions' ? make('span', { class: 'unseen' }, heading) : heading)))),
      make('tbody', null, rows.map(cells => tableRow(headings, cells)))));
}

/** Creates a row of a table. On phones, each cell is a line with its heading. */
export function tableRow(headings, cells, attributes) {
  return make('tr', attributes, cells.map((cell, at) => make('td', { 'data-heading': headings[at] }, make('div', null, cell))));
}

/**
 * Updates a table to the rows [{ id, cells }]. The rows that it already has keep their order, so that none changes places
 * with another under the pointer. A new row follows the one before it in the list.
 */
export function updateTable(element, rows) {
  const headings = [...element.querySelectorAll('th')].map(heading => heading.dataset.heading);
  const body = element.querySelector('tbody');
  const ids = new Set(rows.map(({ id }) => id));
  const old = new Map([...body.rows].map(row => [row.key, row]));
  old.forEach((row, id) => ids.has(id) || row.remove());
  let previous = null;
  for (const { id, cells } of rows) {
    const row = old.get(id) ?? Object.assign(tableRow(headings, headings.map(() => null)), { key: id });
    [...row.cells].forEach((cell, column) => update(cell.firstChild, cells[column]));
    if (!old.has(id)) {
      body.insertBefore(row, previous ? previous.nextSibling : body.firstChild);
    }

    previous = row;
  }
}

/** Creates the empty state of a page or table: a sentence and, if possible, what to do. */
export function emptyState(text, ...actions) {
  return make('div', { class: 'empty' }, make('p', null, text), make('div', { class: 'choices' }, actions));
}

/** Shows a temporary notification. Errors remain until the user closes them. */
export function notify(text, isError = false, grade = isError ? 'bad' : 'good') {
  const notice = make('div', { class: `notice ${grade}` },
    make('span', null, text),
    make('button', { class: 'plain', 'aria-label': 'Close', onclick: () => notice.remove() }, '×'));
  const notices = document.querySelector('.notices');
  // An error that repeats is shown once.
  [...notices.children].find(other => isError && other.textContent === notice.textContent)?.remove();
  notices.append(notice);
  if (!isError) {
    setTimeout(() => notice.remove(), 5_000);
  }
}

/** Removes the errors, which would otherwise remain for the next user of the tab. */
export function clearErrors() {
  document.querySelectorAll('.notices .bad').forEach(notice => notice.remove());
}

/**
 * Opens a modal dialog: openDialog('Delete a key', content, close => [button, …]). Escape or the signal also close it.
 * Only the content scrolls. If the user has typed something, closing needs a confirmation, unless dialog.close() is called.
 */
export function openDialog(title, content, buttons, signal) {
  const dialog = make('dialog', {
    'aria-label': title,
    onclose: () => dialog.remove(),
    oninput: ({ target }) => dialog.toggleAttribute('data-unsaved', dialog.hasAttribute('data-unsaved') || target.matches('input, textarea')),
    oncancel: event => {
      event.preventDefault();
      close();
    },
    // The browser sends "cancel" only once.
    onkeydown: event => {
      if (event.key === 'Escape') {
        event.preventDefault();
        close();
      }
    },
  });
  const close = () => mayDiscard(dialog) && dialog.close();
  signal?.addEventListener('abort', () => dialog.close(), { once: true });
  dialog.append(make('h2', null, title), make('div', { class: 'content' }, content), make('div', { class: 'buttons' }, buttons(close)));
  document.body.append(dialog);
  dialog.showModal();
  // If the content scrolls, browsers focus it instead of its first field.
  if (document.activeElement.matches('.content')) {
    dialog.querySelector('input, textarea, select')?.focus();
  }

  const field = document.activeElement;
  if (field.matches('input:not([type])')) {
    // Browsers put the cursor before the text.
    field.setSelectionRange(field.value.length, field.value.length);
  }

  return dialog;
}

/** Whether there is no unsaved text in a part of the page, or the user agrees to discard it. */
export function mayDiscard(element) {
  return !hasUnsaved(element) || confirm(document.querySelector('[data-pending]')
    ? 'Closing does not stop this change. If it fails, the text that you have typed is lost. Close anyway?'
    : 'Discard unsaved changes?');
}

export function hasUnsaved(element = document) {
  return element.matches?.('[data-unsaved]') || element.querySelector('[data-unsaved]') !== null;
}

/** Creates a button that copies a text. Without TLS, browsers do not provide the clipboard API. */
export function copyButton(label, text) {
  const button = make('button', { type: 'button', class: 'plain icon copy', 'aria-label': label, title: label, onclick: copy });
  return button;

  async function copy() {
    if (navigator.clipboard) {
      await navigator.clipboard.writeText(text());
    } else {
      const field = make('textarea', { class: 'skip', 'aria-hidden': 'true' });
      // Other elements cannot have the focus while a dialog is open.
      button.after(field);
      field.value = text();
      field.select();
      document.execCommand('copy');
      field.remove();
      button.focus();
    }

    button.classList.add('done');
    button.title = 'Copied';
    setTimeout(() => {
      button.classList.remove('done');
      button.title = label;
    }, 2_000);
  }
}

/** Creates a button with a menu: menu('More', [['Delete', remove], …]). Items can also be elements; null and false are omitted. */
export function menu(label, items) {
  const list = make('div', { popover: 'auto', class: 'menu card', onkeydown: move, ontoggle: place }, items.filter(Boolean).map(item =>
    Array.isArray(item) ? make('button', { type: 'button', onclick: () => {
      list.hidePopover();
      item[1]();
    } }, item[0]) : item));
  const button = make('button', { type: 'button', class: 'icon more', 'aria-label': label, title: label });
  button.popoverTargetElement = list;
  return asControl(make('span', null, button, list));

  /** Puts the menu below its button, or above it if there is no room. */
  function place({ newState }) {
    removeEventListener('scroll', hide, true);
    if (newState !== 'open') {
      return;
    }

    const { right, top, bottom } = button.getBoundingClientRect();
    list.style.left = `${Math.max(8, right - list.offsetWidth)}px`;
    list.style.top = `${bottom + list.offsetHeight + 12 > innerHeight && top > list.offsetHeight ? top - list.offsetHeight - 4 : bottom + 4}px`;
    list.querySelector('button, input')?.focus();
    addEventListener('scroll', hide, true);
  }

  function hide({ target }) {
    if (!list.contains(target)) {
      list.hidePopover();
    }
  }

  function move(event) {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    const buttons = [...list.querySelectorAll('button')];
    if (step && buttons.includes(document.activeElement)) {
      event.preventDefault();
      buttons.at((buttons.indexOf(document.activeElement) + step) % buttons.length).focus();
    }
  }
}

/** showCount(1200, 'key') → "1,200 keys". */
export function showCount(count, noun) {
  return `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`;
}

const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];

/** 1536 → "1.5 KiB". */
export function showBytes(count) {
  let value = Number(count);
  let unit = 0;
  for (; value >= 1024 && unit < units.length - 1; unit++) {
    value /= 1024;
  }

  return `${unit > 0 && value < 10 ? value.toFixed(1) : Math.round(value)} ${units[unit]}`;
}

/** Shows the size of a key that the node has listed without its value. */
export function showListedSize({ size, isSecret }) {
  return isSecret ? 'secret' : showBytes(size);
}

/** 90 → "1 min 30 s". */
export function showSeconds(count) {
  const seconds = Math.round(Number(count));
  const [days, hours, minutes] = [Math.floor(seconds / 86_400), Math.floor(seconds / 3_600) % 24, Math.floor(seconds / 60) % 60];
  const parts = [[days, 'd'], [hours, 'h'], [minutes, 'min'], [seconds % 60, 's']];
  const first = parts.findIndex(([value]) => value > 0);
  return first < 0 ? '0 s' : parts.slice(first, first + 2).filter(([value]) => value > 0).map(([value, unit]) => `${value} ${unit}`).join(' ');
}

/** A lock without an expiry has a lease of 100 years. */
const endlessSeconds = 100 * 365 * 86_400;

/** Whether a lease, as the API returns it, stands for "no expiry". */
export function isEndless({ grantedTTL }) {
  return Number(grantedTTL) >= endlessSeconds;
}

/** Creates a link to another member's console. Leaving this tab would end its login, which needs a quorum to renew. */
export function memberLink(url, text) {
  return make('a', { href: url, target: '_blank', rel: 'noopener', title: 'Opens in a new tab' }, text);
}

function flat(children) {
  return children.flat(Infinity).filter(child => child !== null && child !== undefined && child !== false);
}

export function fact(name, ...content) {
  return make('div', null, make('dt', null, name), make('dd', null, content));
}
