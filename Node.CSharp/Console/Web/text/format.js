// Formats numbers, sizes and times.

/** @import { Lease } from '../api/types.js' */

/** Sorts names in the same order everywhere. */
export const byName = new Intl.Collator('en', { numeric: true });

const numbers = new Intl.NumberFormat('en');

const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];

/** A lock without an expiry has a lease of 100 years. */
const endlessSeconds = 100 * 365 * 86_400;

/** @type {(count: number) => string} */
export const showNumber = count => numbers.format(count);

/** showCount(1200, 'key') → "1,200 keys". @type {(count: number, noun: string) => string} */
export function showCount(count, noun) {
  return `${showNumber(count)} ${noun}${count === 1 ? '' : 's'}`;
}

/** 1536 → "1.5 KiB". @param {number} count */
export function showBytes(count) {
  let [value, unit] = [count, 0];
  for (; value >= 1024 && unit < units.length - 1; unit++) {
    value /= 1024;
  }

  return `${unit > 0 && value < 10 ? value.toFixed(1) : Math.round(value)} ${units[unit]}`;
}

/**
 * Shows the size of a key that the node has listed without its value.
 * @param {{ size: number, isSecret?: boolean }} row
 */
export function showListedSize({ size, isSecret }) {
  return isSecret ? 'secret' : showBytes(size);
}

/** 90 → "1 min 30 s". @param {number | string} count */
export function showSeconds(count) {
  const seconds = Math.round(Number(count));
  const values = [seconds / 86_400, (seconds / 3_600) % 24, (seconds / 60) % 60, seconds % 60].map(Math.floor);
  const first = values.findIndex(value => value > 0);
  const parts = ['d', 'h', 'min', 's'].map((unit, at) => values[at] > 0 && at <= first + 1 && `${values[at]} ${unit}`);
  return parts.filter(Boolean).join(' ') || '0 s';
}

/** Whether a lease stands for "no expiry". @param {Lease} lease */
export function isEndless({ grantedTTL }) {
  return Number(grantedTTL) >= endlessSeconds;
}

/** Shows the ID of a lease in hexadecimal, as kvctl does. @param {string} id */
export function hex(id) {
  return BigInt(id).toString(16);
}
