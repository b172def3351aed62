// Leases with their remaining time and their keys.

import { ApiError, call, mayWrite, permissionDenied, user } from '../api.js';
import { fromText, interval, labelled, toParameter, utf8 } from '../bytes.js';
import { ConflictError, explain, proposeChange } from '../change.js';
import { hex, kvctl } from '../commands.js';
import { copyButton, emptyState, fill, isEndless, make, menu, setText, showSeconds, table, update, updateTable } from '../dom.js';
import { poll } from '../live.js';

export const title = 'Leases';

/** Number of leases shown initially. Each one needs regular requests. */
const shownAtFirst = 25;

const refreshMs = 5_000;

/** Number of keys listed per lease: in the list of leases, and for a single lease. */
const keysMax = 3;
const ownKeysMax = 1_000;

/** Delay after the last typed character before filtering. */
const typingMs = 200;

const noLeases = 'There are no leases. A lease deletes its keys unless a client renews it in time.';

/** The user of each lease that was granted here. The cluster does not record who has granted a lease. */
const granted = new Map();

export async function show(element, parameters, signal) {
  let shownMax = shownAtFirst;
  let wanted = parameters.get('id');
  let typing = null;
  /** The IDs in the order in which the page first saw them. The node sorts them by their expiry, which every renewal changes. */
  let order = new Set();
  /** The last state of each shown lease, by its ID. */
  let shownLeases = new Map();
  const filter = make('input', {
    type: 'search', id: 'filter', value: parameters.get('filter'), autocapitalize: 'none', spellcheck: 'false', oninput: () => {
      clearTimeout(typing);
      typing = setTimeout(() => signal.aborted || applyFilter(), typingMs);
    },
  });
  const headings = ['Lease', 'Time left', 'Keys', ...mayWrite() ? ['Actions'] : []];
  const said = make('span', { class: 'muted', role: 'status' });
  const list = table('Leases', headings, []);
  const empty = emptyState(noLeases);
  const more = make('button', { hidden: true, onclick: () => {
    shownMax *= 2;
    read().catch(fail);
  } }, 'Show more');
  fill(element,
    make('div', { class: 'head' }, said, mayWrite() && make('button', { class: 'primary', onclick: () => grant().then(read).catch(fail) }, 'Grant a lease')),
    make('div', { class: 'find' }, make('label', { for: 'filter' }, 'Filter by ID or key'), filter),
    list, empty, more);

  await read();
  await poll(read, refreshMs, signal, fail);

  function fail(error) {
    if (!signal.aborted) {
      update(said, explain(error));
    }
  }

  function applyFilter() {
    [wanted, shownMax] = [null, shownAtFirst];
    history.replaceState(null, '', `#/leases?${new URLSearchParams(filter.value === '' ? [] : [['filter', filter.value]])}`);
    read().catch(fail);
  }

  /** Returns { matches, isWhole }: the leases with the text in a key, or in their ID. kvctl shows IDs in hexadecimal, and PowerShell in decimal. */
  async function search(ids, text) {
    if (text === '') {
      return { matches: ids, isWhole: true };
    }

    const { key, range_end: rangeEnd } = interval('');
    const { leases, isWhole } = await call('/console/api/leases', { key, rangeEnd, text: btoa(fromText(text)) }, signal);
    const [withKey, digits] = [new Set(leases), text.toLowerCase().replace(/^(0x)?0*(?=.)/, '')];
    return { matches: ids.filter(id => withKey.has(id) || id === text || hex(id).includes(digits)), isWhole };
  }

  /** Returns { ids, isPartial, hasOthers }. Listing all leases needs permission for the keys of all of them. */
  async function listLeases(text) {
    try {
      const { leases = [] } = await call('/v3/lease/leases', {}, signal);
      return { ids: leases.map(({ ID }) => ID), isPartial: false };
    } catch (error) {
      if (error.code !== permissionDenied) {
        throw error;
      }

      const { key, range_end: rangeEnd } = interval('');
      const { leases } = await call('/console/api/leases', { key, rangeEnd, text: '' }, signal);
      const others = await findOthers(text, leases);
      return { ids: [...others, ...leases], isPartial: true, hasOthers: others.length > 0 };
    }
  }

  /** Looks up the unlisted leases whose IDs are known: those granted here, and the one in the filter. */
  async function findOthers(text, listed) {
    const own = [...granted.keys()].filter(id => granted.get(id) === user());
    const typed = [...idsOf(text.replace(/^0x/i, '')), ...(/^[1-9]\d*$/.test(text) ? [text] : [])];
    const ids = [...new Set([...own, ...typed])]
      .filter(id => !listed.includes(id) && BigInt.asIntN(64, BigInt(id)).toString() === id);
    const known = await Promise.all(ids.map(id => call('/v3/lease/timetolive', { ID: id }, signal)));
    const ended = ids.filter((id, at) => Number(known[at].TTL) < 0);
    ended.forEach(id => granted.delete(id));
    return ids.filter(id => !ended.includes(id));
  }

  /** Returns a lease, without its keys if the user may not read all of them. */
  async function readLease(id) {
    try {
      return await call('/v3/lease/timetolive', { ID: id, keys: true }, signal);
    } catch (error) {
      if (error.code !== permissionDenied) {
        throw error;
      }

      return { ...await call('/v3/lease/timetolive', { ID: id }, signal), hasHiddenKeys: true };
    }
  }

  async function read() {
    const text = filter.value.trim();
    const { ids, isPartial, hasOthers } = await listLeases(text);
    const found = wanted && idsOf(wanted);
    const present = new Set(ids);
    order = new Set([...[...order].filter(id => present.has(id)), ...ids]);
    const { matches, isWhole } = await search([...order], text);
    const shown = found || matches.slice(0, shownMax);
    const known = await Promise.all(shown.map(readLease));
    const living = known.filter(({ TTL = '0' }) => Number(TTL) >= 0);
    // A response for an earlier filter may arrive last.
    if (text !== filter.value.trim()) {
      return;
    }

    update(said, found
      ? [living.length === 0 ? `Lease ${wanted} has ended. ` : '',
        make('button', { onclick: applyFilter }, 'Show all leases')]
      : ids.length > 0 && [
        text !== '' && `${matches.length.toLocaleString('en')} of `,
        ids.length === 1 ? '1 lease' : `${ids.length.toLocaleString('en')} leases`,
        isPartial && (hasOthers ? ' (you may not list all leases)' : ' with keys that you may read'),
        !isWhole && ' (incomplete: there are too many keys to search all of them)',
      ]);
    empty.hidden = Boolean(found) || ids.length > 0;
    setText(empty.firstChild, isPartial ? 'No lease has a key that you may read.' : noLeases);
    list.hidden = living.length === 0;
    more.hidden = Boolean(found) || matches.length <= shownMax;
    shownLeases = new Map(living.map(lease => [lease.ID, lease]));
    updateTable(list, living.map(lease => drawLease(lease, drawKeys(lease, found ? ownKeysMax : keysMax, text))));
  }

  function drawLease(lease, keys) {
    const { ID: id, TTL = 0, grantedTTL = 0 } = lease;
    const item = (text, propose) => [text, () => propose(id).then(read).catch(fail)];
    return {
      id,
      cells: [
        [make('span', { class: 'mono' }, hex(id)), ' ', copyButton(`Copy the lease ID ${hex(id)}`, () => hex(id))],
        isEndless(lease) ? 'never expires' : `${showSeconds(TTL)} of ${showSeconds(grantedTTL)}`,
        keys,
        menu(`Change lease ${hex(id)}`, [item('Renew …', renew), item('Revoke …', revoke)]),
      ],
    };
  }

  function grant() {
    const seconds = make('input', { id: 'seconds', type: 'number', min: 1, value: 60, required: true });
    return proposeChange('Grant a lease', {
      fields: [make('label', { for: 'seconds' }, 'Time to live (seconds)'), seconds],
      what: () => `This grants a lease that expires in ${showSeconds(seconds.value)}. Its keys are then deleted.`,
      lines: () => ({ kvctl: kvctl(`lease grant ${Number(seconds.value)}`), powershell: `New-KvLease ${Number(seconds.value)}` }),
      async act() {
        const lease = await call('/v3/lease/grant', { TTL: seconds.value });
        granted.set(lease.ID, user());
        order = new Set([lease.ID, ...order]);
        return lease;
      },
      done: ({ ID }) => `Lease ${hex(ID)} granted.`,
      button: 'Grant',
    }, signal);
  }

  function renew(id) {
    return proposeChange('Renew a lease', {
      what: () => `This resets the lease ${hex(id)} to its full time to live, once.`,
      lines: () => ({ kvctl: kvctl(`lease keep-alive --once ${hex(id)}`), powershell: `Update-KvLease 0x${hex(id)}` }),
      async act() {
        // This is a stream, so a failure can also have the HTTP status 200.
        const { result, error } = await call('/v3/lease/keepalive', { ID: id });
        if (!(Number(result?.TTL) > 0)) {
          throw error ? new ApiError(error.code ?? error.grpc_code, error.message)
            : new Error('This lease has already ended, so it cannot be renewed.');
        }
      },
      done: 'Lease renewed.',
      button: 'Renew',
    }, signal);
  }

  function revoke(id) {
    let lease = shownLeases.get(id);
    const keys = make('div', {
      class: 'lease-keys', tabindex: 0, role: 'region', 'aria-label': 'Keys of the lease',
    });
    const draw = () => fill(keys, drawKeys(lease, ownKeysMax));
    draw();
    return proposeChange('Revoke a lease', {
      results: keys,
      what: () => `This revokes the lease ${hex(id)} and deletes its keys`
        + (lease.hasHiddenKeys ? '.' : ` (${(lease.keys ?? []).length.toLocaleString('en')}).`),
      lines: () => ({ kvctl: kvctl(`lease revoke ${hex(id)}`), powershell: `Remove-KvLease 0x${hex(id)}` }),
      async act() {
        const [seen, now] = [new Set(lease.keys), await readLease(id)];
        if (now.keys?.some(key => !seen.has(key))) {
          throw new ConflictError('The lease has new keys. Nothing was deleted.', {
            button: 'Review again',
            accept() {
              lease = now;
              draw();
            },
          });
        }

        await call('/v3/lease/revoke', { ID: id });
      },
      done: 'Lease revoked.',
      button: 'Revoke',
      isDangerous: true,
    }, signal);
  }
}

/** Converts the hexadecimal ID of a link. Returns no ID if it is invalid. */
function idsOf(text) {
  const [, sign, digits] = /^(-?)([0-9a-f]{1,16})$/i.exec(text) ?? [];
  return digits ? [sign + BigInt(`0x${digits}`)] : [];
}

/** Lists the keys that contain the text of the filter first. */
function drawKeys({ ID: id, keys = [], hasHiddenKeys }, max, text = '') {
  if (hasHiddenKeys) {
    return make('span', { class: 'muted' }, 'It has keys that you may not read.');
  }

  const rest = `and ${(keys.length - max).toLocaleString('en')} more`;
  const { true: matches = [], false: others = [] } =
    Object.groupBy(keys.map(key => atob(key)).sort(), key => (utf8(key) ?? key).toLowerCase().includes(text.toLowerCase()));
  const links = [...matches, ...others].slice(0, max).map(key => make('div', null,
    make('a', { href: `#/keys?${new URLSearchParams([toParameter('key', key)])}` }, labelled(key))));
  if (keys.length <= max) {
    return links;
  }

  return [links, max < ownKeysMax ? make('a', { href: `#/leases?id=${hex(id)}` }, rest) : rest];
}
