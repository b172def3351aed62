// Previews and applies changes of keys. The node plans them by the rules of all clients, and writes each in one
// revision.

import { fromArray } from '../text/bytes.js';
import { call, query } from './calls.js';
import { asError, ConflictError, codeOf, codes, isDenied, isUnavailable, UnknownOutcome } from './errors.js';

/** @import { Order, Preview } from './types.js' */

/** @typedef {ReturnType<typeof approve>} Approval */

/** The node ends a change after ten minutes. One key takes seconds at most. */
export const folderPatienceMs = 620_000;
const keyPatienceMs = 20_000;

/** How long to ask for the outcome after a lost response, and the pause between two requests. */
const askingMs = 30_000;
const pauseMs = 1_000;

/** Returns what an order would do now. @type {(order: Order, signal: AbortSignal) => Promise<Preview>} */
export function preview(order, signal) {
  return query('/console/api/preview', order, signal, { patience: patienceFor(order) });
}

/** @param {Preview} previewed */
export function countOf({ added, changed, deleted }) {
  return added + changed + deleted;
}

/** The cluster applies an approval only once, however often it is sent. @param {Preview} previewed */
export function approve(previewed) {
  const id = btoa(fromArray(crypto.getRandomValues(new Uint8Array(16))));
  const { revision, isLarge, surprise } = previewed;
  return {
    id,
    revision,
    count: countOf(previewed),
    allowLarge: isLarge,
    isForced: surprise !== null,
    isInDoubt: false,
  };
}

/**
 * Applies an order as it was previewed. After a lost response, it repeats the request to learn the outcome. It throws
 * a ConflictError if keys have changed since the preview, and an UnknownOutcome if the node stays silent.
 * @type {(order: Order, approval: Approval, comment: string) => Promise<void>}
 */
export async function apply(order, approval, comment) {
  const sending = { patience: patienceFor(order), headers: { 'kv-comment': encodeURIComponent(comment) } };
  let end = Number.POSITIVE_INFINITY;
  while (true) {
    try {
      return check(await call('/console/api/apply', { ...order, approval }, sending), approval);
    } catch (error) {
      if (error instanceof ConflictError || error instanceof UnknownOutcome) {
        throw error;
      }

      approval.isInDoubt ||= isUnavailable(error);
      end = Math.min(end, performance.now() + askingMs);
      if (!approval.isInDoubt) {
        failUnwritten(error);
      }

      if (!isOutage(error) || performance.now() > end) {
        const advice = isDenied(error) ? 'Check the keys.' : 'Confirm it again to find out.';
        throw new UnknownOutcome(asError(error).message, advice);
      }

      await new Promise(resolve => setTimeout(resolve, pauseMs));
    }
  }
}

/**
 * Returns a function that writes one key for a dialog, which is the only preview of that change.
 * @returns {(order: Omit<Order, 'action'>, comment: string) => Promise<void>}
 */
export function makeWriter() {
  /** @type {{ text: string, approval: Approval } | null} */
  let last = null;
  return async (fields, comment) => {
    const order = { action: 'Write', ...fields };
    const text = JSON.stringify(order);
    if (last?.text !== text || !last.approval.isInDoubt) {
      const previewed = await call('/console/api/preview', order, { patience: keyPatienceMs }).catch(failUnwritten);
      last = { text, approval: approve(previewed) };
    }

    return apply(order, last.approval, comment);
  };
}

/** @type {(error: unknown) => never} */
function failUnwritten(error) {
  throw isOutage(error) ? new Error(`Nothing was written: ${asError(error).message}.`) : error;
}

/** "Aborted" means that the cluster could not serve the request, which had no effect. @param {unknown} error */
function isOutage(error) {
  return isUnavailable(error) || codeOf(error) === codes.aborted;
}

/** @type {(outcome: { conflict: string | null, isCertain: boolean }, approval: Approval) => void} */
function check({ conflict, isCertain }, approval) {
  const mayBeOwn = approval.isInDoubt && !isCertain;
  approval.isInDoubt = false;
  if (conflict && mayBeOwn) {
    throw new UnknownOutcome('the response was lost', 'Check the keys.');
  }

  if (conflict) {
    throw new ConflictError(`${conflict} Nothing was written.`);
  }
}

/** @param {Order} order */
function patienceFor({ action }) {
  return action === 'Write' ? keyPatienceMs : folderPatienceMs;
}
