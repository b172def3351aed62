// Shows who may read or write a key or a folder.

import { query } from '../../api/calls.js';
import { settings } from '../../api/cluster.js';
import { useData } from '../../api/use-data.js';
import { Dialog, openDialog } from '../../components/dialog.js';
import { html } from '../../components/html.js';
import { labelledText, showRange } from '../../components/labels.js';
import { loaded } from '../../components/loaded.js';
import { Table } from '../../components/table.js';

/** @import { AccessEntry, KeyRange } from '../../api/types.js' */

const headings = ['User', 'May', 'Through the role', 'Permission for'];

/**
 * @type {(rights: import('../../api/rights.js').Rights, range: KeyRange)
 *   => import('../../components/menu.js').MenuItem}
 */
export function accessItem(rights, range) {
  return settings.hasUsers && rights.isRoot ? ['Who may read it …', () => openDialog(AccessDialog, { range })] : null;
}

/** @param {{ range: KeyRange }} props */
function AccessDialog({ range }) {
  const data = useData(({ signal }) => query('/v3/security/access', range, signal), []);
  return html`
    <${Dialog} title="Who may read or write" look="wide">
      <p>${showRange(range)}</p>
      ${loaded(
        data,
        { isPart: true },
        ({ entries = [] }) => html`
        <${Table} caption="Permissions" headings=${headings} rows=${entries.map(rowOf)} />`,
      )}
    <//>`;
}

/** @type {(entry: AccessEntry, at: number) => import('../../components/table.js').TableRow} */
function rowOf(entry, at) {
  const verbs = [entry.reads && 'read', entry.writes && 'write'].filter(Boolean).join(' and ');
  const may = [verbs, entry.is_partial && ' some of the keys', entry.excludes_secrets && ', except secrets'];
  return { id: at, cells: [labelledText(entry.user), may, labelledText(entry.role), showRange(entry)] };
}
