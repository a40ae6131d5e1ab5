import { isStoreUnreachable } from './storeUnreachableError.ts';

/** Distinguishes database failures from bugs in the aggregator. */

/**
 * PostgreSQL error classes: insufficient resources, operator intervention, system error, read-only, authorization and
 * unknown database.
 */
const storeFailureCodePattern = /^(53|57|58|25006|28|3D)/;

/** Whether an error is a failure of the store rather than a bug in the aggregator. */
export function isStoreFailure(error: unknown): boolean {
  if (isStoreUnreachable(error)) return true;
  if (!(error instanceof Error)) return false;
  if ('errcode' in error) return true;
  return 'code' in error && typeof error.code === 'string' && storeFailureCodePattern.test(error.code);
}
