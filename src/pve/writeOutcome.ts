import type { HttpFailure, HttpFailureCode } from '../http/httpFailure.ts';

/** Determines whether a failed Proxmox write may still have taken effect. */

/** Failures before the request was sent, and explicit rejections. In these cases Proxmox did nothing. */
const notExecutedCodes: ReadonlySet<HttpFailureCode> = new Set([
  'connectionRefused',
  'hostNotFound',
  'unreachable',
  'tlsUntrusted',
  'tlsFingerprintMismatch',
  'tlsToPlainPort',
  'plainToTlsPort',
  'tlsTooOld',
  'tlsHandshake',
  'unauthorized',
  'forbidden',
  'rateLimited',
  'lockedOut',
  'secretUnavailable',
  'unsupported',
  'redirected',
]);

/**
 * Returns whether a task may be running, or settings may be saved, despite an error. The Proxmox API server starts a
 * worker before it records the task, and saves a VM's settings before it applies them. A failure after that point
 * returns 500, while an earlier one returns 4xx or 501.
 */
export function mayHaveStartedTask(failure: HttpFailure): boolean {
  const { code, httpStatus } = failure;
  return code === 'httpError' && httpStatus !== null && httpStatus >= 500 && httpStatus !== 501;
}

/** Returns whether an error concerns Proxmox's task list, which is written only after the task has started. */
export function isTaskNotRecorded(failure: HttpFailure): boolean {
  return /\/var\/log\/pve\/tasks\/|\.active\.lock/.test(failure.message);
}

/**
 * Returns whether a failed write may still have taken effect. Such a write is never retried, and its result must be
 * looked up. pveproxy returns 595 if it could not connect to the target node. Its related codes (596 broken pipe, 599
 * …) occur after the request was forwarded. An error response from the API server means that the call ended with that
 * error, except that the cluster file system reports an I/O error for a write that other nodes may have applied.
 */
export function mayHaveTakenEffect(failure: HttpFailure): boolean {
  if (notExecutedCodes.has(failure.code)) return false;
  if (failure.code === 'nodeUnreachable') return failure.httpStatus !== 595;
  if (failure.code !== 'httpError') return true;
  return (
    [502, 504].includes(failure.httpStatus ?? 0) || /\/etc\/pve\/.*Input\/output error/.test(failure.message)
  );
}
