import type { RunItemRecord } from '../../store/repositories/runRepository.ts';
import { dependenciesOf } from './dependencies.ts';
import { runEngineMessages } from './runEngineMessages.ts';
import { parseSentRecord } from './sentRecord.ts';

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
  const { steps, guestFrom, clonedVmids } = dependenciesOf(item);
  let resolved = item;
  for (const index of steps) {
    const result = await earlier[index]?.result;
    if (result === undefined) throw new Error('A step can depend only on earlier steps');
    if (result.status !== 'succeeded' && result.status !== 'skipped')
      return { item: resolved, refusal: describeFailure(result) };
    if (index === guestFrom) resolved = { ...item, vmid: createdVmidOf(result), kind: result.kind };
  }
  if (clonedVmids.length === 0) return { item: resolved, refusal: null };
  const clones = await Promise.all(earlier.filter(({ op }) => op === 'clone').map(({ result }) => result));
  const created = new Set(clones.map(createdVmidOf));
  const vmid = clonedVmids.find((candidate) => !created.has(candidate));
  return { item: resolved, refusal: vmid === undefined ? null : runEngineMessages.vmidNotCloned({ vmid }) };
}

function createdVmidOf({ op, status, vmid, sent_json: json }: RunItemRecord): number | null {
  if (status !== 'succeeded') return null;
  return op === 'clone' ? (parseSentRecord(json)?.newVmid ?? null) : vmid;
}

function describeFailure({ status, item_index: index }: RunItemRecord): string {
  const format =
    status === 'outcome_unknown' ? runEngineMessages.dependencyUnknown : runEngineMessages.dependencyFailed;
  return format({ position: index + 1 });
}
