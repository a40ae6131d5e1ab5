import { existsSync, writeFileSync } from 'node:fs';
import type { ResolvedStore } from './store.ts';
import { StoreError } from './storeError.ts';
import { storeMessages } from './storeMessages.ts';

/** Distinguishes a first start from a lost store, whose empty replacement would report every lost guest as fine. */

/** A store has existed, and is not at its location. */
export class MissingStoreError extends StoreError {
  constructor(location: string) {
    super(storeMessages.missing({ location }));
  }
}

/** Whether an error or one of its causes is a missing store. */
export function isStoreMissing(error: unknown): boolean {
  return error instanceof MissingStoreError || (error instanceof Error && isStoreMissing(error.cause));
}

/** Whether the absence of a store is a failure, because it has been created before. */
export function isStoreExpected({ mustExist, markerFiles = [] }: ResolvedStore): boolean {
  return mustExist === true || markerFiles.some((file) => existsSync(file));
}

/** Records outside the store that it exists. */
export function markStoreCreated({ markerFiles = [] }: ResolvedStore): void {
  for (const file of markerFiles) {
    try {
      writeFileSync(file, `${storeMessages.marker()}\n`, { flag: 'wx', mode: 0o600 });
    } catch {
      // It exists, or its folder is read-only, as that of a service's configuration is.
    }
  }
}
