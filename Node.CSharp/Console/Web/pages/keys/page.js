// The tree of keys and the details of one key or folder, at any revision in the history.

import { useRights } from '../../api/rights.js';
import { useCounter } from '../../api/store.js';
import { html } from '../../components/html.js';
import { labelled } from '../../components/labels.js';
import { loaded } from '../../components/loaded.js';
import { useLayoutEffect, useRef, useState } from '../../lib/preact.hooks.js';
import { openChange } from './change.js';
import { Comparison, showKeyComparison } from './comparison.js';
import { FolderDetails } from './folder.js';
import { KeyDetails } from './key.js';
import { Times } from './times.js';
import { Toolbar } from './toolbar.js';
import { Tree, useTree } from './tree.js';
import { readView, remember } from './view.js';

/** @import { Rights } from '../../api/rights.js' */
/** @import { Browser, View } from './view.js' */

/** Whether the value is below the tree, as on phones. */
const narrow = matchMedia('(max-width: 60rem)');

/** @param {import('../../components/visit.js').PageProps} props */
export function Page({ parameters }) {
  return loaded(useRights(), { outdated: null }, rights => html`<${Keys} rights=${rights} parameters=${parameters} />`);
}

/** @param {{ rights: Rights, parameters: URLSearchParams }} props */
function Keys({ rights, parameters }) {
  const [view, setView] = useState(() => readView(parameters));
  const [hasTimes, setHasTimes] = useState(view.revision > 0 || view.since !== null);
  const [reveals, reveal] = useCounter();
  const [results, countResult] = useCounter();
  const details = useRef(/** @type {HTMLElement | null} */ (null));
  const isPicked = useRef(false);
  const { tree, data } = useTree(view, rights, reveals);
  useLayoutEffect(() => {
    remember(view, isPicked.current);
    if (isPicked.current && view.key !== null && narrow.matches) {
      details.current?.scrollIntoView();
    }

    isPicked.current = false;
  }, [view]);

  /** @param {Partial<View>} changes */
  const change = changes => setView(last => ({ ...last, ...changes }));
  /** @type {Browser['pick']} */
  const pick = (name, isFolder) => {
    isPicked.current = true;
    change(isFolder ? { key: null, folder: name } : { key: name, ...(view.since === null && { folder: view.prefix }) });
  };
  /** @type {Browser} */
  const browser = {
    view,
    rights,
    results,
    change,
    pick,
    open(name, isFolder) {
      pick(name, isFolder);
      reveal();
      countResult();
    },
    showResult() {
      change({ revision: 0, since: null });
      countResult();
    },
  };
  useLayoutEffect(() => {
    if (parameters.has('change')) {
      void openChange(browser, view.folder, Number(parameters.get('change')));
    }
  }, []);
  const { prefix, key, folder, revision, since } = view;
  const pane = () => {
    if (key === null) {
      return html`<${FolderDetails} key=${folder} browser=${browser} listing=${data.value} />`;
    }

    return since === null
      ? html`<${KeyDetails} key="${revision} ${key}" browser=${browser} name=${key} />`
      : data.value && showKeyComparison(key, since, revision || data.value.revision);
  };
  return html`
    <${Toolbar} browser=${browser} tree=${tree} isRead=${Boolean(data.value)} times=${[hasTimes, setHasTimes]} />
    <${Times} browser=${browser} listing=${data.value} isOpen=${hasTimes} />
    <div class="keys">
      <div class="card">
        ${
          prefix !== '' &&
          html`
          <nav class="trail" aria-label="Folder"><a href="#/keys">All keys</a> › ${labelled(prefix)}</nav>`
        }
        ${
          since === null
            ? html`<${Tree} browser=${browser} tree=${tree} data=${data} />`
            : loaded(
                data,
                { isPart: true },
                listing => html`<${Comparison} browser=${browser} newest=${listing.revision} />`,
              )
        }
      </div>
      <section ref=${details} class="card details ${key === null ? '' : 'full'}" aria-label="Key">${pane()}</section>
    </div>`;
}
