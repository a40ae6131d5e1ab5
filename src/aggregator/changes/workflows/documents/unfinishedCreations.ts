import * as z from 'zod';
import { groupBy } from '../../../../base/groupBy.ts';
import { parseJson } from '../../../../base/parseJson.ts';
import type { IntentDiff } from '../../../../contract/intent/diff.ts';
import { parseUpid } from '../../../../pve/upid.ts';
import type { RunItemRecord } from '../../../store/repositories/runRepository.ts';
import type { CheckedEntry } from '../../checks/findings/checkResult.ts';
import type { PlanContext } from '../guestPlans/makePlan.ts';

/** Finds, in the stored runs, the guests that an apply created but did not migrate or start. */

const migrationSchema = z.object({ target: z.string(), storage: z.string().optional() });

/** What the run that created a guest left undone, and no later run has done. */
export interface UnfinishedCreation {
  /** The node of the creation's task; `null` if the task is not known. */
  readonly node: string | null;
  /** When that task started, in epoch seconds. */
  readonly startSeconds: number;
  /** The options of the migration that the run planned, even if it has been made. */
  readonly migration: z.output<typeof migrationSchema> | undefined;
  readonly lacksMigration: boolean;
  readonly lacksStart: boolean;
}

/** Returns the unfinished creations among the entries whose guests exist, by VMID. */
export async function findUnfinishedCreations(
  diffs: readonly IntentDiff[],
  verdicts: readonly CheckedEntry[],
  { listCreationSteps }: Pick<PlanContext, 'listCreationSteps'>,
): Promise<Map<number, UnfinishedCreation>> {
  const vmids = verdicts
    .filter(
      ({ op, index, reason }) =>
        (op === 'update' || reason === 'vmid_taken') && diffs[index]?.op !== 'update',
    )
    .flatMap(({ vmid }) => vmid ?? []);
  const found = new Map<number, UnfinishedCreation>();
  if (vmids.length === 0 || listCreationSteps === undefined) return found;
  for (const [vmid, items] of groupBy(await listCreationSteps(vmids), (item) => item.vmid ?? 0)) {
    const creation = toUnfinishedCreation(items);
    if (creation !== null) found.set(vmid, creation);
  }
  return found;
}

function toUnfinishedCreation(items: readonly RunItemRecord[]): UnfinishedCreation | null {
  const creation = items.findLast(
    ({ op, outcome }) => op === 'create' && outcome !== null && outcome !== 'refused',
  );
  if (creation === undefined) return null;
  const later = items.slice(items.indexOf(creation) + 1);
  const planned = (op: string) => later.find((item) => item.op === op && item.run_uuid === creation.run_uuid);
  const lacks = (op: string): boolean =>
    planned(op) !== undefined &&
    !later.some((item) => item.op === op && (item.status === 'succeeded' || item.status === 'skipped'));
  if (!lacks('migrate') && !lacks('start')) return null;
  const task = creation.upid === null ? null : parseUpid(creation.upid);
  return {
    node: task?.node ?? null,
    startSeconds: task?.startSeconds ?? Math.floor((creation.started_at_ms ?? 0) / 1000),
    migration: migrationSchema.safeParse(parseJson(planned('migrate')?.options_json ?? 'null')).data,
    lacksMigration: lacks('migrate'),
    lacksStart: lacks('start'),
  };
}
