// Finds the leases that the user may see.

import { query } from '../../api/calls.js';
import { isDenied } from '../../api/errors.js';
import { user } from '../../api/login.js';
import { fromText, scope } from '../../text/bytes.js';
import { hex } from '../../text/format.js';

/** @typedef {import('../../api/types.js').Lease & { hasHiddenKeys?: boolean }} ShownLease */

/**
 * "wanted" is the hexadecimal ID of the only lease to show.
 * @typedef {{ text: string, wanted: string | null, shownMax: number }} Choice
 */

/**
 * @typedef {Choice & { ids: string[], shown: ShownLease[], matchCount: number, isPartial: boolean, hasOthers: boolean,
 *   isWhole: boolean }} Leases
 */

/**
 * The user of each lease that was granted here. The cluster does not record that.
 * @type {Map<string, string | null>}
 */
export const granted = new Map();

/**
 * The IDs keep the order in which the page first saw them. The node sorts them by their expiry, which every renewal
 * changes.
 * @type {(choice: Choice, seen: string[], signal: AbortSignal) => Promise<Leases>}
 */
export async function readLeases(choice, seen, signal) {
  const { listed, ...visibility } = await listLeases(choice.text, signal);
  const present = new Set(listed);
  const own = [...granted.keys()].filter(id => !seen.includes(id));
  const ids = [...new Set([...own, ...seen, ...listed])].filter(id => present.has(id));
  const { matches, isWhole } = await search(ids, choice.text, signal);
  const asked = choice.wanted === null ? matches.slice(0, choice.shownMax) : idsOf(choice.wanted);
  const known = await Promise.all(asked.map(id => readLease(id, signal)));
  return { ...choice, ...visibility, ids, isWhole, matchCount: matches.length, shown: known.filter(isAlive) };
}

/**
 * Returns a lease, without its keys if the user may not read all of them.
 * @type {(id: string, signal: AbortSignal) => Promise<ShownLease>}
 */
export async function readLease(id, signal) {
  try {
    return await query('/v3/lease/timetolive', { ID: id, keys: true }, signal);
  } catch (error) {
    if (!isDenied(error)) {
      throw error;
    }

    return { ...(await query('/v3/lease/timetolive', { ID: id }, signal)), hasHiddenKeys: true };
  }
}

/** @type {(lease: ShownLease) => boolean} */
const isAlive = ({ TTL = '0' }) => Number(TTL) >= 0;

/**
 * Listing all leases needs permission for the keys of all of them.
 * @type {(text: string, signal: AbortSignal) => Promise<{ listed: string[], isPartial: boolean, hasOthers: boolean }>}
 */
async function listLeases(text, signal) {
  try {
    const { leases = [] } = await query('/v3/lease/leases', {}, signal);
    return { listed: leases.map(({ ID }) => ID), isPartial: false, hasOthers: false };
  } catch (error) {
    if (!isDenied(error)) {
      throw error;
    }

    const { leases } = await query('/console/api/leases', { ...scope(''), text: '' }, signal);
    const others = await findOthers(text, leases, signal);
    return { listed: [...others, ...leases], isPartial: true, hasOthers: others.length > 0 };
  }
}

/**
 * Looks up the unlisted leases whose IDs are known: those granted here, and the one in the filter.
 * @type {(text: string, listed: string[], signal: AbortSignal) => Promise<string[]>}
 */
async function findOthers(text, listed, signal) {
  const own = [...granted.keys()].filter(id => granted.get(id) === user());
  const typed = [...idsOf(text.replace(/^0x/i, '')), ...(/^[1-9]\d*$/.test(text) ? [text] : [])];
  const ids = [...new Set([...own, ...typed])].filter(
    id => !listed.includes(id) && `${BigInt.asIntN(64, BigInt(id))}` === id,
  );
  const known = await Promise.all(ids.map(id => query('/v3/lease/timetolive', { ID: id }, signal)));
  for (const ended of ids.filter((_, at) => !isAlive(known[at]))) {
    granted.delete(ended);
  }

  return ids.filter((_, at) => isAlive(known[at]));
}

/**
 * Finds the text in a key or an ID. kvctl shows IDs in hexadecimal, and PowerShell in decimal.
 * @type {(ids: string[], text: string, signal: AbortSignal) => Promise<{ matches: string[], isWhole: boolean }>}
 */
async function search(ids, text, signal) {
  if (text === '') {
    return { matches: ids, isWhole: true };
  }

  const { leases, isWhole } = await query('/console/api/leases', { ...scope(''), text: btoa(fromText(text)) }, signal);
  const [withKey, digits] = [new Set(leases), text.toLowerCase().replace(/^(0x)?0*(?=.)/, '')];
  return { matches: ids.filter(id => withKey.has(id) || id === text || hex(id).includes(digits)), isWhole };
}

/** Converts a hexadecimal ID. Returns no ID if it is invalid. @param {string} text */
function idsOf(text) {
  const [, sign, digits] = /^(-?)([0-9a-f]{1,16})$/i.exec(text) ?? [];
  return digits ? [`${sign}${BigInt(`0x${digits}`)}`] : [];
}
