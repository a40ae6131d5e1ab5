import type { HttpFailure, HttpFailureCode } from '../http/httpFailure.ts';

/** Failures before a request was sent, or answers that say no: nothing was done. */
const surelyNotDone: ReadonlySet<HttpFailureCode> = new Set([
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
  'notOffered',
  'redirected',
]);

/**
 * Whether an error of Proxmox may hide a task that runs, or settings that were saved. Its API server starts a task's worker
 * before it notes the task, and saves a virtual machine's settings before it applies them: a step that fails after that answers
 * 500. What it finds wrong before it begins is 4xx or 501.
 */
export function mayHaveStartedTask(failure: HttpFailure): boolean {
  const { code, httpStatus } = failure;
  return code === 'httpError' && httpStatus !== null && httpStatus >= 500 && httpStatus !== 501;
}

/** Whether an error is about Proxmox's own task list, which it writes only after the task has started. */
export function saysTaskNotRecorded(failure: HttpFailure): boolean {
  return /\/var\/log\/pve\/tasks\/|\.active\.lock/.test(failure.message);
}

/**
 * Whether a write that failed this way may have been done all the same. Such a write is never sent again; what became of
 * it has to be looked up. pveproxy answers 595 when it could not connect to the node in charge; its other codes around
 * it (596 broken pipe, 599 …) come after the request was handed on. An error reply of the API server means that the
 * call ended with that error.
 */
export function mayHaveHappened(failure: HttpFailure): boolean {
  if (surelyNotDone.has(failure.code)) return false;
  if (failure.code === 'nodeUnreachable') return failure.httpStatus !== 595;
  if (failure.code === 'httpError') return failure.httpStatus === 502 || failure.httpStatus === 504;
  return true;
}
