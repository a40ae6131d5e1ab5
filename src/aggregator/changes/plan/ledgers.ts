import type { MemoryLedger } from './nodeFindings.ts';
import type { StorageLedger } from './storageFindings.ts';

/** The running totals of memory and storage that all changes of one plan share. */
export interface PlanLedgers {
  readonly memory: MemoryLedger;
  readonly storage: StorageLedger;
}
