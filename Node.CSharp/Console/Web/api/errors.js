// The errors of requests and changes, and their texts for users.

import { user } from './login.js';
import { translate } from './refusals.js';

/** The gRPC codes that the console distinguishes. A missing response is "unavailable". */
export const codes = { unknown: 2, permissionDenied: 7, aborted: 10, unavailable: 14, unauthenticated: 16 };

/** The refusal of a signed token after any change to users or roles. */
export const outdatedToken = 'etcdserver: revision of auth store is old';

/** An error of the node. The reason is the node's text, and the message is for users. */
export class ApiError extends Error {
  /**
   * @param {number} code
   * @param {string} reason
   * @param {boolean} isLost whether the request may have arrived, although its response has not
   */
  constructor(code, reason, isLost = false) {
    super(translate(reason));
    this.name = 'ApiError';
    this.code = code;
    this.reason = reason;
    this.isLost = isLost;
  }
}

/** The input of a dialog is not complete yet, which is not an error. */
export class Pending extends Error {}

/** Something has changed since the user saw it. Its dialog stays blocked, unless the user takes the way out. */
export class ConflictError extends Error {
  /**
   * @param {string} message
   * @param {{ button: string, accept?: () => void }} [wayOut] without accept(), the button repeats the change
   */
  constructor(message, wayOut) {
    super(message);
    this.wayOut = wayOut;
  }
}

export class UnknownOutcome extends Error {
  /**
   * @param {string} reason
   * @param {string} advice
   */
  constructor(reason, advice) {
    super(`The change may or may not have been applied (${reason}). ${advice}`);
  }
}

/** @type {(error: unknown) => Error} */
export const asError = error => (error instanceof Error ? error : new Error(String(error)));

/** @type {(error: unknown) => number | null} */
export const codeOf = error => (error instanceof ApiError ? error.code : null);

/** @type {(error: unknown) => string} */
export const reasonOf = error => (error instanceof ApiError ? error.reason : '');

/** @type {(error: unknown) => boolean} */
export const isUnavailable = error => codeOf(error) === codes.unavailable;

/** @type {(error: unknown) => boolean} */
export const isDenied = error => codeOf(error) === codes.permissionDenied;

/** @param {unknown} error */
export function endsLogin(error) {
  // The node returns the first error to anonymous callers if authentication has just been enabled.
  const reasons = ['etcdserver: user name is empty', outdatedToken];
  return codeOf(error) === codes.unauthenticated || reasons.includes(reasonOf(error));
}

/** Returns the sentences that tell a user what has failed. @param {unknown} error */
export function explain(error) {
  if (endsLogin(error)) {
    return 'Your session has ended. Sign in, and then try again.';
  }

  if (!(error instanceof ApiError)) {
    return asError(error).message;
  }

  // etcd's text names no cause. Kv's own refusals do, so they are shown.
  if (isDenied(error) && error.reason.includes('permission denied')) {
    return `${user() ?? 'You'} does not have permission to do this.`;
  }

  return isUnavailable(error) ? `${sentenceOf(error)} Try again, or use another member.` : sentenceOf(error);
}

/** @param {unknown} error */
export function sentenceOf(error) {
  const { message } = asError(error);
  return message.replace(/^./, first => first.toUpperCase()).replace(/\.?$/, '.');
}
