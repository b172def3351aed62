// Previews and applies changes of keys. The node plans them by the rules of all clients, and writes each in
// one revision.

import { call, permissionDenied, unavailable, upload } from './api.js';
import { fromArray } from './bytes.js';
import { ConflictError, UnknownOutcome } from './change.js';

/** The gRPC code for a request that the cluster could not serve, and that had no effect. */
const aborted = 10;

/** The node ends a change after ten minutes. One key takes seconds at most. */
const folderPatienceMs = 620_000;
const keyPatienceMs = 20_000;

/** How long to ask for the outcome after a lost response, and the pause between two requests. */
const askingMs = 30_000;
const pauseMs = 1_000;

/**
 * Returns what an order would do now: { revision, added, changed, deleted, skipped, ownKeys, secretsLeftOut,
 * overwritten, isLarge, surprise, reverted, keys }. ChangeOrder on the node describes the fields of an order.
 */
export function preview(order, signal) {
  return call('/console/api/preview', order, signal, { patience: patienceFor(order) });
}

/** Returns the content of an exported file: { folder, rows: [{ key, value, secretType }] }, in Base64. */
export function readKeyFile(file) {
  return upload('/console/api/keyfile', file, folderPatienceMs);
}

export function countOf({ added, changed, deleted }) {
  return added + changed + deleted;
}

/** Returns the approval of a preview. The cluster applies an approval only once, however often it is sent. */
export function approve(previewed) {
  const id = btoa(fromArray(crypto.getRandomValues(new Uint8Array(16))));
  const { revision, isLarge, surprise } = previewed;
  return { id, revision, count: countOf(previewed), allowLarge: isLarge, isForced: surprise !== null, isInDoubt: false };
}

/**
 * Applies an order as it was previewed. After a lost response, it repeats the request to learn the outcome.
 * @throws ConflictError if keys have changed since the preview, and UnknownOutcome if the node stays silent
 */
export async function apply(order, approval, comment) {
  const options = { patience: patienceFor(order), headers: { 'kv-comment': encodeURIComponent(comment) } };
  let end = Infinity;
  while (true) {
    try {
      return check(await call('/console/api/apply', { ...order, approval }, undefined, options), approval);
    } catch (error) {
      if (error instanceof ConflictError || error instanceof UnknownOutcome) {
        throw error;
      }

      approval.isInDoubt ||= error.code === unavailable;
      end = Math.min(end, performance.now() + askingMs);
      if (!approval.isInDoubt) {
        failUnwritten(error);
      }

      if (!isOutage(error) || performance.now() > end) {
        const advice = error.code === permissionDenied ? 'Check the keys.' : 'Confirm it again to find out.';
        throw new UnknownOutcome(error.message, advice);
      }

      await new Promise(resolve => setTimeout(resolve, pauseMs));
    }
  }
}

/** Returns a function that applies the orders of one dialog, for a change whose preview is the dialog. */
export function makeWriter() {
  let last = null;
  return async (order, comment) => {
    const text = JSON.stringify(order);
    if (last?.text !== text || !last.approval.isInDoubt) {
      last = { text, approval: approve(await preview(order).catch(failUnwritten)) };
    }

    return apply(order, last.approval, comment);
  };
}

function failUnwritten(error) {
  throw isOutage(error) ? new Error(`Nothing was written: ${error.message}.`) : error;
}

function isOutage({ code }) {
  return code === unavailable || code === aborted;
}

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

function patienceFor({ action }) {
  return action === 'Write' ? keyPatienceMs : folderPatienceMs;
}
