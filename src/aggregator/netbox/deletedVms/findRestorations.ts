import * as z from 'zod';
import { isRecord } from '../../../base/parseJson.ts';
import { type ActualObject, type ActualObjects, sourceInfoOf } from '../../../netbox/actual.ts';
import type { DesiredObject, DesiredObjects } from '../../../netbox/desired/desired.ts';
import { compareGuest, verdictForSameVmid } from '../../../netbox/matching/guestIdentity.ts';
import { recordedOwnership } from '../../../netbox/reconcile/ownership.ts';
import type { DeletedVm, NetBoxPlan } from '../../../netbox/reconcile/plan.ts';
import type { Restoration } from '../../../netbox/reconcile/restoration.ts';
import type { NetBoxClient } from '../netboxClient.ts';
import { nullIfUnavailable } from '../read/listRows.ts';
import { type LoggedChange, readDeletedVm, readVmDeletions } from './changeLog.ts';
import { macType } from './restorableTypes.ts';

/**
 * Finds the guests whose VM a merged branch deleted. A merge deletes the VM before anyone has approved the guest's
 * deletion. A VM that a user deleted directly is not restored.
 */

const jobsSchema = z.object({
  results: z.array(
    z.object({ created: z.string(), per_vm_results: z.record(z.string(), z.unknown()).catch({}) }),
  ),
});
type ApplyJob = z.infer<typeof jobsSchema>['results'][number];

/** Returns the restorations for the VMs that a plan creates, and those that an earlier run left incomplete. */
export async function findRestorations(
  client: NetBoxClient,
  plan: NetBoxPlan,
  desired: DesiredObjects,
  actual: ActualObjects,
): Promise<Restoration[]> {
  const created = new Set(plan.changes.filter(({ action }) => action === 'create').map(({ key }) => key));
  const candidates = desired.listByKind('vm').flatMap((guest) => {
    const vm = actual.get('vm', plan.ids.get(guest.key) ?? 0);
    const changeId = vm === undefined ? undefined : recordedOwnership(vm)?.restoring;
    return created.has(guest.key) || changeId !== undefined ? { guest, id: vm?.id ?? null, changeId } : [];
  });
  if (candidates.length === 0) return [];
  const deletions = await readVmDeletions(client);
  const newest = new Map(deletions.map((row) => [sourceInfoOf(toVm(row))?.id, row]));
  let jobs: Promise<ApplyJob[]> | undefined;
  const restorations: Restoration[] = [];
  for (const { guest, id, changeId } of candidates) {
    const deletion =
      id === null ? newest.get(guest.sourceInfo?.id) : deletions.find((row) => row.id === changeId);
    if (deletion === undefined) continue;
    jobs ??= readNewestJobs(client);
    if (id === null && !(await jobs).some((job) => followsDeletion(job, deletion))) continue;
    const deletedVm = await readDeletedVm(client, deletion);
    if (id !== null || isSameGuest(guest, deletion, deletedVm))
      restorations.push({ key: guest.key, id, cluster: guest.cluster, label: guest.label, deletedVm });
  }
  return restorations;
}

/** The plugin's list of apply jobs ignores the filter by which the client pages. */
async function readNewestJobs(client: NetBoxClient): Promise<ApplyJob[]> {
  const page = await nullIfUnavailable(
    client.get('/plugins/proxbox/apply-jobs/?ordering=-id&limit=1000&fields=created,per_vm_results'),
  );
  return jobsSchema.safeParse(page).data?.results ?? [];
}

/** Whether a job was started by the merge that deleted a VM. It lists the VM under its name or its VMID. */
function followsDeletion({ created, per_vm_results: results }: ApplyJob, deletion: LoggedChange): boolean {
  const vmid = sourceInfoOf(toVm(deletion))?.id.split('/').at(-1);
  return (
    Date.parse(created) >= Date.parse(deletion.time) &&
    [deletion.prechange_data.name, vmid]
      .map((key) => results[String(key)])
      .some((result) => isRecord(result) && result.op === 'delete')
  );
}

function isSameGuest(guest: DesiredObject, deletion: LoggedChange, { parts }: DeletedVm): boolean {
  const macs = parts.filter(({ type }) => type === macType).map(({ values }) => String(values.mac_address));
  const similarity = compareGuest(guest, toVm(deletion), macs);
  return verdictForSameVmid(similarity) === 'same' && (guest.identity !== null || similarity.name);
}

function toVm({ changed_object_id: id, prechange_data: row }: LoggedChange): ActualObject {
  return { kind: 'vm', id, row };
}
