// The tree of keys and the details of one key or folder, at any revision in the history.

import { accessItem } from '../access.js';
import { settings } from '../api.js';
import { after, fromParameter, fromText, interval, label, labelled, toParameter, utf8 } from '../bytes.js';
import { explain } from '../change.js';
import { showChange } from '../changedetails.js';
import { makeChangeList } from '../changelist.js';
import { showBoth, showDifferences } from '../differences.js';
import { copyButton, emptyState, fill, make, menu, update } from '../dom.js';
import { copyKeys } from '../copykeys.js';
import { exportKeys } from '../exportkeys.js';
import { importKeys } from '../importkeys.js';
import { deleteFolder, editKey } from '../keychange.js';
import { showKey } from '../keydetails.js';
import { makeTree } from '../keytree.js';
import { follow } from '../live.js';
import { makeMoment, timesOf } from '../moment.js';
import { restoreFolder } from '../restorekeys.js';
import { followRights, loadRights } from '../rights.js';
import { addShortcuts } from '../shortcuts.js';

export const title = 'Keys';

/** Whether the value is below the tree, as on phones. */
const narrow = matchMedia('(max-width: 60rem)');

/** Delay after the last typed character before searching. */
const typingMs = 100;

export async function show(element, parameters, signal) {
  let rights = await loadRights(signal);
  const prefix = fromParameter(parameters, 'prefix') ?? '';
  let search = parameters.get('search') ?? '';
  let inValues = parameters.has('values');
  let separator = parameters.get('separator') ?? '/';
  let key = fromParameter(parameters, 'key');
  /** The selected folder, if no key is selected, and the folder of a comparison. */
  let folder = fromParameter(parameters, 'folder') ?? prefix;
  let revision = Number(parameters.get('revision') ?? 0);
  /** The earlier of two compared revisions; null without a comparison. */
  let since = parameters.has('since') ? Number(parameters.get('since')) : null;
  let [oldest, newest] = [1, 1];
  /** Resolves when the keys have been loaded, and the available history is known, to whether there are any keys. */
  let opened;
  /** The list of the selected folder's changes; null while a key is selected. */
  let changeList = null;

  /** Stop the updates of the tree and of the selected key when another one is shown. */
  let browsing = new AbortController();
  let looking = new AbortController();

  const field = make('input', {
    type: 'search', id: 'search', value: search, placeholder: 'Search by any part of a key', 'aria-label': 'Search', title: 'Search (/)',
    autocapitalize: 'none', spellcheck: 'false', oninput: type, onkeydown: event => {
      if (event.key === 'ArrowDown' || event.key === 'Enter') {
        event.preventDefault();
        enter(event.key === 'Enter');
      }
    },
  });
  const scope = make('input', { type: 'checkbox', checked: inValues, onchange: () => {
    inValues = scope.checked;
    browse();
  } });
  const divider = make('input', { id: 'separator', value: separator, maxlength: 8, onchange: () => {
    separator = divider.value;
    browse();
    look();
  } });
  const moment = makeMoment('Time', travelTo, signal);
  const earlier = makeMoment('Since', picked => {
    since = picked || newest;
    browse();
    look();
  }, signal);
  const travel = make('button', { 'aria-expanded': String(revision > 0 || since !== null), title: 'Time travel (t)', onclick: openTimes }, 'Time travel');
  const comparing = make('button', { onclick: compare }, 'Compare');
  const times = make('div', { class: 'times card', hidden: revision === 0 && since === null }, moment.element, earlier.element);
  const past = make('div', { class: 'past', role: 'status', hidden: true });
  const fault = make('p', { class: 'fault', role: 'alert' });
  const tree = makeTree(pick, signal);
  const differences = make('div');
  const details = make('section', { class: 'card details', 'aria-label': 'Key' });
  const adding = make('button', { class: 'primary', title: 'Add key (n)', hidden: !rights.changesAny, onclick: add }, 'Add key');
  moment.element.append(comparing);
  fill(element,
    make('div', { class: 'toolbar' },
      field, make('label', { class: 'check' }, scope, 'Include values'), travel,
      menu('Options', [make('label', { for: 'separator' }, 'Folder separator'), divider]),
      adding),
    times, past, fault,
    make('div', { class: 'keys' },
      make('div', { class: 'card' }, prefix !== '' && make('nav', { class: 'trail', 'aria-label': 'Folder' }, make('a', { href: '#/keys' }, 'All keys'), ' › ', labelled(prefix)),
        tree.element, differences), details));
  addShortcuts({
    ...rights.changesAny && { n: ['Add a key', add] },
    t: ['Time travel', openTimes],
  }, signal);
  browse();
  look();
  followRights(rights, loaded => {
    rights = loaded;
    adding.hidden = !rights.changesAny;
    browse();
    look();
  }, signal);
  if (parameters.has('change')) {
    openChange(folder, Number(parameters.get('change')));
  }

  let typing;
  function type() {
    clearTimeout(typing);
    typing = setTimeout(find, typingMs);
  }

  function find() {
    search = field.value;
    browse();
  }

  /** Moves from the search field to the first match. The tree may still show an earlier search, so wait for this one. */
  async function enter(isPicked) {
    clearTimeout(typing);
    if (search !== field.value) {
      find();
    }

    const awaited = opened;
    await awaited.catch(() => {});
    if (opened === awaited && search === field.value && document.activeElement === field) {
      tree.enter(isPicked);
    }
  }

  /** Adds a key to the selected folder. */
  async function add() {
    const added = await editKey(null, null, signal, key === null ? folder : partsOf(key).slice(0, -1).join(''));
    if (added !== null) {
      open(added, false);
    }
  }

  function travelTo(picked) {
    revision = picked;
    browse();
    look();
  }

  function openTimes() {
    times.hidden = !times.hidden;
    travel.setAttribute('aria-expanded', String(!times.hidden));
    if (!times.hidden) {
      moment.element.querySelector('input').focus();
    }
  }

  /** Compares the selected time with now. Without a selected time, it compares the whole history. */
  function compare() {
    since = since === null ? revision || oldest : null;
    revision = 0;
    folder = key === null ? folder : prefix;
    browse();
    look();
  }

  function pick(picked, isFolder = false) {
    [key, folder] = isFolder ? [null, picked] : [picked, since === null ? prefix : folder];
    remember(true);
    if (isFolder && since !== null) {
      browse();
    }

    look();
    if (!isFolder && narrow.matches) {
      details.scrollIntoView();
    }
  }

  async function openChange(scope, changed) {
    if (await showChange(scope, changed, rights, signal)) {
      if (revision > 0 || since !== null) {
        since = null;
        travelTo(0);
      } else if (key === null) {
        look();
      }
    }
  }

  /** Selects a key or folder that may not be visible in the tree. */
  async function open(name, isFolder) {
    pick(name, isFolder);
    try {
      if (!await opened) {
        // These are the first keys.
        browse();
        look();
      } else if (search === '' && since === null) {
        await tree.refresh();
        await tree.reveal(name);
      }
    } catch (error) {
      // The user has left this view, or the node is down. The tree's own updates report and outlast that.
      console.debug(error);
    }
  }

  /** Stores the current view in the URL, for bookmarks and reloading. The back button returns to the last selected key. */
  function remember(isNew = false) {
    const state = new URLSearchParams([
      ...prefix === '' ? [] : [toParameter('prefix', prefix)],
      ...search === '' ? [] : [['search', search]],
      ...inValues ? [['values', '1']] : [],
      ...separator === '/' ? [] : [['separator', separator]],
      ...key === null ? [] : [toParameter('key', key)],
      ...folder === prefix ? [] : [toParameter('folder', folder)],
      ...revision === 0 ? [] : [['revision', revision]],
      ...since === null ? [] : [['since', since]],
    ]);
    const address = `#/keys${state.size > 0 ? `?${state}` : ''}`;
    if (address !== location.hash) {
      history[isNew ? 'pushState' : 'replaceState'](null, '', address);
    }
  }

  /** Shows the keys at the selected revision, and keeps them up to date if it is the latest. */
  async function browse() {
    browsing.abort();
    browsing = new AbortController();
    const ended = AbortSignal.any([signal, browsing.signal]);
    const isComparing = since !== null;
    tree.element.hidden = isComparing;
    differences.hidden = !isComparing;
    earlier.element.hidden = !isComparing;
    comparing.setAttribute('aria-pressed', isComparing);
    remember();
    showPast(ended);
    fill(fault);
    opened = load();
    try {
      let hasKeys = await opened;
      if (ended.aborted) {
        return;
      }

      moment.show(revision, oldest, newest);
      if (isComparing) {
        earlier.show(since, oldest, newest);
        await showDifferences(differences, folder, Math.min(since, revision || newest), Math.max(since, revision || newest), pick, ended);
      } else {
        const selected = key ?? folder;
        if (selected !== prefix && search === '' && selected.startsWith(prefix)) {
          await tree.reveal(selected);
        }

        if (revision === 0) {
          await follow(rights.readable(prefix), async () => {
            const read = await tree.refresh();
            if (!ended.aborted) {
              newest = read;
              moment.show(0, oldest, newest);
              // The list reports a failure when it reads its changes.
              changeList?.check().catch(error => console.debug(error));
              if (!hasKeys && tree.hasKeys()) {
                hasKeys = true;
                opened = Promise.resolve(true);
                if (key === null) {
                  look();
                }
              }
            }

            return read;
          }, ended);
        }
      }
    } catch (error) {
      if (!ended.aborted) {
        tree.element.hidden = true;
        fill(fault, explain(error));
      }
    }
  }

  async function load() {
    const end = fromText(separator);
    const found = end === '' ? -1 : prefix.lastIndexOf(end);
    const answer = await tree.open({
      start: prefix, end: after(prefix), cut: found < 0 ? 0 : found + end.length, separator: end, revision, search: fromText(search), inValues,
    });
    [oldest, newest] = [answer.compactRevision, answer.revision];
    return answer.items.length > 0 || search !== '';
  }

  /** Makes it obvious that the page shows the past. */
  function showPast(ended) {
    past.hidden = revision === 0;
    const time = make('span');
    fill(past, make('strong', null, `Revision ${revision}`), time, make('button', { onclick: () => travelTo(0) }, 'Back to now'));
    if (revision > 0) {
      timesOf([revision], ended).then(([text]) => text && fill(time, ` · ${text}`), () => {});
    }
  }

  /** Shows the selected key or folder at the selected revision, or the differences of a key between two revisions. */
  function look() {
    looking.abort();
    looking = new AbortController();
    const ended = AbortSignal.any([signal, looking.signal]);
    tree.select(key ?? folder);
    details.classList.toggle('full', key !== null);
    changeList = null;
    if (key === null) {
      showFolder(ended);
      return;
    }

    opened.catch(() => {}).then(() => since === null
      ? showKey(details, key, trail(key), {
        revision, mayChange: rights.mayChange(key), isRoot: rights.isRoot, onmove: open, onchange: changed => openChange('', changed),
      }, ended)
      : showBoth(details, key, Math.min(since, revision || newest), Math.max(since, revision || newest), ended),
    ).catch(error => ended.aborted || fill(details, make('p', { class: 'fault' }, explain(error))));
  }

  /** Offers what can be done with all keys in the selected folder. */
  async function showFolder(ended) {
    const mayChange = revision === 0 && rights.mayChange(folder, after(folder));
    const end = fromText(separator);
    const copy = options => copyKeys(folder, { ...options, isFolder: true, separator: end }, signal)
      .then(name => name !== null && open(name, true));
    const load = () => importKeys(folder, end, signal).then(into => into !== null && open(into, true));
    const actions = make('span', { class: 'actions' }, offer(true));
    const hint = make('div', null, make('p', { class: 'muted' }, 'Select a key to see its value.'));
    fill(details,
      make('div', { class: 'title' },
        folder === '' ? make('h2', null, 'All keys') : [trail(folder), copyButton('Copy the name of the folder', () => utf8(folder) ?? label(folder))],
        actions),
      hint);
    // The page already reports why the keys cannot be read.
    const hasKeys = await opened.catch(() => null);
    if (hasKeys === null || ended.aborted) {
      return;
    }

    const span = since === null || revision === 0 ? { after: since ?? 0, upTo: revision }
      : { after: Math.min(since, revision), upTo: Math.max(since, revision) };
    changeList = makeChangeList(folder, span, changed => openChange(folder, changed), ended);
    details.append(changeList.element);
    if (hasKeys || folder !== prefix) {
      return;
    }

    update(actions, offer(false));
    fill(hint, emptyState(revision > 0 ? 'There were no keys then.' : 'There are no keys yet.',
      mayChange && make('button', { class: 'primary', onclick: add }, 'Add the first key'),
      mayChange && make('button', { onclick: load }, 'Import a file')));

    function offer(isFilled) {
      const isFolder = folder !== '';
      const items = [
        isFolder && ['Watch changes', () => {
          location.hash = `#/watch?${new URLSearchParams([toParameter('prefix', folder)])}`;
        }],
        revision > 0 && rights.mayChange(folder, after(folder))
          && ['Restore …', () => restoreFolder(folder, revision, signal).then(isDone => isDone && travelTo(0))],
        isFilled && isFolder && rights.changesAny && ['Copy to …', () => copy({ revision })],
        isFilled && isFolder && mayChange && ['Rename …', () => copy({ isMove: true })],
        settings.hasUsers && rights.isRoot && accessItem(interval(folder), signal),
        isFilled && isFolder && mayChange && ['Delete …', () => deleteFolder(folder, signal).then(isDone => isDone && look())],
      ];
      const save = () => exportKeys(folder, { ranges: rights.readable(folder), revision }, signal);
      return [
        mayChange && make('button', { onclick: load }, 'Import'),
        make('button', { disabled: !isFilled, onclick: save }, 'Export'),
        items.some(Boolean) && menu('More', items),
      ];
    }
  }

  /** Creates a title with links to the folders above a key or folder. */
  function trail(name) {
    const parts = partsOf(name);
    return make('h2', { class: 'key' }, parts.map((part, at) => {
      const target = parts.slice(0, at + 1).join('');
      return at === parts.length - 1 ? labelled(part) : make('a', {
        href: `#/keys?${new URLSearchParams([toParameter('folder', target)])}`, onclick: event => {
          if (!event.ctrlKey && !event.metaKey && target.startsWith(prefix)) {
            event.preventDefault();
            open(target, true);
          }
        },
      }, labelled(part));
    }));
  }

  /** Splits a name after each separator. */
  function partsOf(name) {
    const end = fromText(separator);
    return end === '' ? [name] : name.split(end).map((part, at, all) => at < all.length - 1 ? part + end : part).filter(part => part !== '');
  }
}
