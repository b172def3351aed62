// Lists the changes of one key, newest first, and adds new ones.

import { isSecret, readVersions } from '../../api/keys.js';
import { useData } from '../../api/use-data.js';
import { Changes } from '../../components/differences.js';
import { html } from '../../components/html.js';
import { muted, showAuthor } from '../../components/labels.js';
import { loaded } from '../../components/loaded.js';
import { useShortcuts } from '../../components/shortcuts.js';
import { showSize, Value } from '../../components/value.js';
import { useRef, useState } from '../../lib/preact.hooks.js';
import { openChange } from './change.js';
import { restoreKey } from './restore.js';
import { clearSecret } from './secret.js';
import { inPlace } from './title.js';

/** @import { Version } from '../../api/keys.js' */

/** @typedef {{ versions: Version[], revision: number, compacted: number, isWhole: boolean }} Versions */

/** Maximum number of versions to keep and show. */
const versionsMax = 500;

/** @param {{ browser: import('./view.js').Browser, name: string }} props */
export function KeyHistory({ browser, name }) {
  const element = useRef(/** @type {HTMLDetailsElement | null} */ (null));
  const [isOpen, setOpen] = useState(false);
  const [picked, setPicked] = useState(/** @type {Version | null} */ (null));
  const ranges = [{ key: btoa(name) }];
  /** @type {import('../../api/use-data.js').Read<Versions>} */
  const read = async ({ signal }, previous) => {
    const { versions, revision, compacted, cut } = await readVersions(
      ranges,
      (previous?.revision ?? 0) + 1,
      versionsMax,
      signal,
    );
    // Older versions would hide the gap before these.
    const all = cut > 0 ? versions : [...versions, ...(previous?.versions ?? [])];
    const isWhole = previous?.isWhole !== false && cut === 0 && all.length <= versionsMax;
    return { versions: all.slice(0, versionsMax), revision, compacted, isWhole };
  };
  const data = useData(read, [JSON.stringify(browser.rights.read)], { watch: ranges, isPaused: !isOpen });
  const open = () => {
    element.current?.setAttribute('open', '');
    element.current?.querySelector('summary')?.focus();
  };
  useShortcuts({ h: ['Show the history of the key', open] });
  /** @type {(version: Version, compacted: number) => unknown} */
  const item = (version, compacted) => {
    const { modRevision, isDeleted, value, time } = version;
    return html`
      <li key=${modRevision}>
        <button disabled=${isDeleted} aria-pressed=${version === picked || null}
          onClick=${() => setPicked(version)}>Revision ${modRevision}</button>
        <span>${isDeleted ? 'deleted' : showSize(value)}</span>
        <span class="record">${muted(time?.toLocaleString())} ${showAuthor(version)}</span>
        ${
          modRevision > compacted &&
          html`
          <a href="#/keys?change=${modRevision}" aria-label="Whole change of revision ${modRevision}"
            onClick=${inPlace(() => openChange(browser, '', modRevision))}>Whole change</a>`
        }
      </li>`;
  };
  const states = {
    isPart: true,
    isEmpty: () => data.value?.versions.length === 0,
    empty: 'The history has no versions of this key.',
  };
  return html`
    <details ref=${element} class="history" onToggle=${() => setOpen(element.current?.open === true)}>
      <summary>History</summary>
      ${
        isOpen &&
        loaded(
          data,
          states,
          ({ versions, compacted, isWhole }) => html`
        <ol class="versions">${versions.map(version => item(version, compacted))}</ol>
        ${!isWhole && html`<p class="muted">Older versions are not shown.</p>`}
        ${picked && showVersion(picked, browser.rights.mayChange(name))}`,
        )
      }
    </details>`;
}

/** @type {(version: Version, mayChange: boolean) => import('../../components/html.js').Content} */
function showVersion(version, mayChange) {
  const { key, modRevision, value, before } = version;
  const clear = html`<button onClick=${() => clearSecret(key)}>Clear earlier versions …</button>`;
  return html`
    <div key=${modRevision}>
      <h3>Value of revision ${modRevision}</h3>
      ${mayChange && html`<button onClick=${() => restoreKey(version)}>Restore this value</button>`}
      ${mayChange && isSecret(value) && [' ', clear]}
      ${before !== null && html`<h3>Changes</h3><${Changes} before=${before} after=${value} />`}
      <${Value} bytes=${value} />
    </div>`;
}
