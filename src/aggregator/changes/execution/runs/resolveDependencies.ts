import { guestLabel } from '../../../../contract/guestName.ts';
import { isDiskLockError } from '../../../../domain/states/errorAdvice.ts';
import type { RunItemRecord } from '../../../store/repositories/runRepository.ts';
import { createdVmidOf } from './createdGuest.ts';
import { dependenciesOf, usedVmidsOf } from './dependencies.ts';
import { runEngineMessages } from './runEngineMessages.ts';

/** Decides from the results of earlier steps whether a step may run, and on which guest. */

/** A step that a worker has taken up. */
export interface StartedStep {
  readonly op: RunItemRecord['op'];
  /** Resolves to the finished item once it is stored. */
  readonly result: Promise<RunItemRecord>;
}

/** An item with the VMID of its guest, and why it must not run; `null` if it may. */
export interface ResolvedItem {
  readonly item: RunItemRecord;
  readonly refusal: string | null;
  /** The earlier steps that created the item's guests, by VMID. */
  readonly creators: ReadonlyMap<number, RunItemRecord>;
}

/**
 * Waits for the steps that an item depends on. Rejects if one of them was interrupted.
 *
 * @param earlier all steps before the item, by index
 */
export async function resolveDependencies(
  item: RunItemRecord,
  earlier: readonly StartedStep[],
): Promise<ResolvedItem> {
  const { steps, guestFrom, clonedVmids, lockTest } = dependenciesOf(item);
  const refuse = (refusal: string): ResolvedItem => ({ item: resolved, refusal, creators: new Map() });
  const finished: RunItemRecord[] = [];
  let resolved = item;
  for (const index of steps) {
    const result = await earlier[index]?.result;
    if (result === undefined) throw new Error('A step can depend only on earlier steps');
    if (result.status !== 'succeeded' && result.status !== 'skipped') return refuse(describeFailure(result));
    if (index === guestFrom) resolved = { ...item, vmid: createdVmidOf(result), kind: result.kind };
    finished.push(result);
  }
  const tested = lockTest === undefined ? undefined : await earlier[lockTest]?.result;
  if (tested !== undefined && isDiskLockError(tested.message))
    return refuse(
      runEngineMessages.diskLocked({
        guest: guestLabel({ kind: 'qemu', vmid: tested.vmid ?? 0, name: tested.name }),
      }),
    );
  if (clonedVmids.length > 0) {
    const clones = await Promise.all(earlier.filter(({ op }) => op === 'clone').map(({ result }) => result));
    const created = new Set(clones.map(createdVmidOf));
    const vmid = clonedVmids.find((candidate) => !created.has(candidate));
    if (vmid !== undefined) return refuse(runEngineMessages.vmidNotCloned({ vmid }));
    finished.push(...clones);
  }
  const used = usedVmidsOf(resolved);
  const creators = new Map<number, RunItemRecord>();
  for (const step of finished) {
    const vmid = guestFrom === undefined || step.item_index === guestFrom ? createdVmidOf(step) : null;
    if (vmid !== null && used.includes(vmid)) creators.set(vmid, step);
  }
  return { item: resolved, refusal: null, creators };
}

function describeFailure({ status, item_index: index }: RunItemRecord): string {
  const format =
    status === 'outcome_unknown' ? runEngineMessages.dependencyUnknown : runEngineMessages.dependencyFailed;
  return format({ position: index + 1 });
}

/** Waits for the steps that an item only follows, and returns the earliest time for its start. */
export async function awaitPredecessors(
  item: RunItemRecord,
  earlier: readonly StartedStep[],
): Promise<number> {
  let startMs = 0;
  for (const { step, delayMs } of dependenciesOf(item).after ?? []) {
    const result = await earlier[step]?.result;
    if (delayMs && result?.status === 'succeeded')
      startMs = Math.max(startMs, (result.ended_at_ms ?? 0) + delayMs);
  }
  return startMs;
}
