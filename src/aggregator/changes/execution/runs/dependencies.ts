import * as z from 'zod';
import { parseJson } from '../../../../base/parseJson.ts';
import { isOperationName } from '../../../../contract/operate/operations.ts';
import type { RunItemRecord } from '../../../store/repositories/runRepository.ts';

/** Stores and derives what a step needs from the earlier steps of its run. */

const dependenciesSchema = z.object({
  /** The indexes of the steps that must have succeeded, or have had nothing to do. */
  steps: z.array(z.number()).default([]),
  /** The index of the step that creates this step's guest. It is also in `steps`. */
  guestFrom: z.number().optional(),
  /** VMIDs that were free when the run began, and that one of its earlier clones must have received. */
  clonedVmids: z.array(z.number()).default([]),
  /** The start of a VM that must have ended without finding its disk locked. */
  lockTest: z.number().optional(),
  /** The steps that must have ended, with any result, each with the time to wait after its success. */
  after: z.array(z.object({ step: z.number(), delayMs: z.number().optional() })).optional(),
});

export type Dependencies = z.output<typeof dependenciesSchema>;

/** Returns the dependencies of an item. Throws if they are damaged, because the step must not run without them. */
export function dependenciesOf({ dependencies_json: json }: RunItemRecord): Dependencies {
  return dependenciesSchema.parse(JSON.parse(json ?? '{}'));
}

/** Returns an item with additional dependencies. */
export function withDependencies(item: RunItemRecord, added: Partial<Dependencies>): RunItemRecord {
  const current = dependenciesOf(item);
  const guestFrom = added.guestFrom ?? current.guestFrom;
  const steps = [...new Set(current.steps.concat(added.steps ?? [], guestFrom ?? []))].sort((a, b) => a - b);
  const clonedVmids = current.clonedVmids.concat(added.clonedVmids ?? []);
  const after = added.after ?? current.after;
  const lockTest = added.lockTest ?? current.lockTest;
  if (steps.length + clonedVmids.length === 0 && (after ?? lockTest) === undefined) return item;
  return { ...item, dependencies_json: JSON.stringify({ steps, guestFrom, clonedVmids, after, lockTest }) };
}

/** Returns whether an item decides which guest has its VMID: a restore, or an entry of a document. */
export function providesGuest({ op }: RunItemRecord): boolean {
  return op === 'restore' || op === 'test_restore' || !isOperationName(op);
}

const ruleOptionsSchema = z.object({ resources: z.array(z.string()) });

/** Returns the VMIDs of the guests that an operation acts on, or that its HA rule names. */
export function usedVmidsOf(item: RunItemRecord): number[] {
  if (providesGuest(item)) return [];
  const sids = ruleOptionsSchema.safeParse(parseJson(item.options_json ?? 'null')).data?.resources ?? [];
  return sids.map((sid) => Number(sid.split(':')[1])).concat(item.vmid ?? []);
}

/** Makes each operation depend on the last item before it that provides one of its guests. */
export function withImplicitDependencies(items: readonly RunItemRecord[]): RunItemRecord[] {
  const providers = new Map<number | null, number>();
  return items.map((item) => {
    if (providesGuest(item)) providers.set(item.vmid, item.item_index);
    if (providers.size === 0 || dependenciesOf(item).guestFrom !== undefined) return item;
    return withDependencies(item, { steps: usedVmidsOf(item).flatMap((vmid) => providers.get(vmid) ?? []) });
  });
}
