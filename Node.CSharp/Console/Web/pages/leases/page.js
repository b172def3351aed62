// Leases with their remaining time and their keys.

import { mayWrite } from '../../api/cluster.js';
import { useData } from '../../api/use-data.js';
import { CopyButton } from '../../components/copy.js';
import { openDialog } from '../../components/dialog.js';
import { textField } from '../../components/fields.js';
import { useSettled } from '../../components/hooks.js';
import { html } from '../../components/html.js';
import { loaded } from '../../components/loaded.js';
import { Menu } from '../../components/menu.js';
import { Table } from '../../components/table.js';
import { showAddress } from '../../components/visit.js';
import { useState } from '../../lib/preact.hooks.js';
import { hex, isEndless, showCount, showNumber, showSeconds } from '../../text/format.js';
import { GrantDialog, RevokeDialog, renew } from './dialogs.js';
import { ownKeysMax, showKeys } from './keys.js';
import { readLeases } from './read.js';

/** @import { Leases, ShownLease } from './read.js' */

/** Number of leases shown initially. Each one needs regular requests. */
const shownAtFirst = 25;

/** Number of keys per lease in the list of leases. */
const keysMax = 3;

/** @param {import('../../components/visit.js').PageProps} props */
export function Page({ parameters }) {
  const [{ typed, wanted, shownMax }, setChoice] = useState({
    typed: parameters.get('filter') ?? '',
    wanted: parameters.get('id'),
    shownMax: shownAtFirst,
  });
  const text = useSettled(typed).trim();
  const data = useData(
    /** @type {import('../../api/use-data.js').Read<Leases>} */
    (({ signal }, previous) => readLeases({ text, wanted, shownMax }, previous?.ids ?? [], signal)),
    [],
    { refreshOn: [text, wanted, shownMax], every: 5_000 },
  );
  /** @param {string} filter */
  const setFilter = filter => {
    setChoice({ typed: filter, wanted: null, shownMax: shownAtFirst });
    showAddress(`#/leases?${new URLSearchParams(filter === '' ? {} : { filter })}`);
  };
  const states = {
    isEmpty: (/** @type {Leases} */ leases) => leases.wanted === null && leases.ids.length === 0,
    empty: 'There are no leases. A lease deletes its keys unless a client renews it in time.',
    unreadable: data.value?.isPartial && 'No lease has a key that you may read.',
  };
  const showMore = () => setChoice({ typed, wanted, shownMax: 2 * shownMax });
  const grant = () => openDialog(GrantDialog, {}).then(data.reload);
  return html`
    <div class="head">
      <span class="muted" role="status">${data.value && summarize(data.value, () => setFilter(typed))}</span>
      ${mayWrite() && html`<button class="primary" onClick=${grant}>Grant a lease</button>`}
    </div>
    <div class="find">${textField('filter', 'Filter by ID or key', [typed, setFilter], { type: 'search' })}</div>
    ${loaded(data, states, leases => [
      leases.shown.length > 0 && list(leases, data.reload),
      leases.wanted === null && leases.matchCount > shownMax && html`<button onClick=${showMore}>Show more</button>`,
    ])}`;
}

/** @type {(leases: Leases, showAll: () => void) => import('../../components/html.js').Content} */
function summarize({ wanted, text, ids, shown, matchCount, isPartial, hasOthers, isWhole }, showAll) {
  if (wanted !== null) {
    return [
      shown.length === 0 && `Lease ${wanted} has ended. `,
      html`<button onClick=${showAll}>Show all leases</button>`,
    ];
  }

  const scope = hasOthers ? ' (you may not list all leases)' : ' with keys that you may read';
  return (
    ids.length > 0 && [
      text !== '' && `${showNumber(matchCount)} of `,
      showCount(ids.length, 'lease'),
      isPartial && scope,
      !isWhole && ' (incomplete: there are too many keys to search all of them)',
    ]
  );
}

/** @type {(leases: Leases, reload: () => void) => import('../../components/html.js').Content} */
function list({ shown, wanted, text }, reload) {
  /** @param {ShownLease} lease */
  const rowOf = lease => {
    const id = hex(lease.ID);
    const items = [
      ['Renew …', () => renew(lease.ID).then(reload)],
      ['Revoke …', () => openDialog(RevokeDialog, { lease }).then(reload)],
    ];
    const cells = [
      html`<span class="mono">${id}</span> <${CopyButton} label="Copy the lease ID ${id}" text=${() => id} />`,
      isEndless(lease) ? 'never expires' : `${showSeconds(lease.TTL ?? 0)} of ${showSeconds(lease.grantedTTL ?? 0)}`,
      showKeys(lease, wanted === null ? keysMax : ownKeysMax, text),
      html`<${Menu} label="Change lease ${id}" items=${items} />`,
    ];
    return { id, cells };
  };
  const headings = ['Lease', 'Time left', 'Keys', ...(mayWrite() ? ['Actions'] : [])];
  return html`<${Table} caption="Leases" headings=${headings} rows=${shown.map(rowOf)} />`;
}
