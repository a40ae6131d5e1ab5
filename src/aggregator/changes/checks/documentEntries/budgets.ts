import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import { MemoryBudget } from './nodeFindings.ts';
import type { Template } from './readTemplate.ts';
import { StorageBudget } from './storageFindings.ts';

/** The running totals of memory and storage that all changes of one plan share. */
export interface PlanBudgets {
  readonly memory: MemoryBudget;
  readonly storage: StorageBudget;
  /** The updates of templates so far, by VMID. Later clones inherit them. */
  readonly templateUpdates: Map<number, ParsedDiff>;
  /** The templates that the plan has created so far, by VMID. */
  readonly newTemplates: Map<number, Template>;
}

/** Returns the totals of a plan that has no changes yet. */
export function createBudgets(): PlanBudgets {
  return {
    memory: new MemoryBudget(),
    storage: new StorageBudget(),
    templateUpdates: new Map(),
    newTemplates: new Map(),
  };
}
