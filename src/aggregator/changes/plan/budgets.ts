import type { MemoryBudget } from './nodeFindings.ts';
import type { StorageBudget } from './storageFindings.ts';

/** The running totals of memory and storage that all changes of one plan share. */
export interface PlanBudgets {
  readonly memory: MemoryBudget;
  readonly storage: StorageBudget;
}
