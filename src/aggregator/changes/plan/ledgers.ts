import type { MemoryLedger } from './nodeFindings.ts';
import type { StorageLedger } from './storageFindings.ts';

/** What the checks of one plan share. */
export interface PlanLedgers {
  readonly memory: MemoryLedger;
  readonly storage: StorageLedger;
}
