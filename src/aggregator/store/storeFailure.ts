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

/** SQLITE_BUSY, SQLITE_IOERR, SQLITE_CORRUPT and SQLITE_FULL. Extended result codes have them in their lowest byte. */
const sqliteOutageCodes = [5, 10, 11, 13];
const outageCodePattern = /^(53|55P03|57|58|25006|ENOSPC|EDQUOT|EIO|EROFS)/;

/** Whether a store failed to open because its server or disk has failed, and not because of a wrong setting. */
export function isStoreOutage(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  if (isStoreUnreachable(error)) return true;
  if ('errcode' in error) return sqliteOutageCodes.includes(Number(error.errcode) & 0xff);
  return ('code' in error && outageCodePattern.test(String(error.code))) || isStoreOutage(error.cause);
}
