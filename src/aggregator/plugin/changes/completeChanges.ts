import type { IntentDiff } from '../../../contract/intent/diff.ts';
import { ChangeRejectedError } from '../../changes/changeRejectedError.ts';
import { normalizeNetBoxDiff } from '../../changes/normalizeNetBoxDiff.ts';
import { isNetBoxFailure } from '../../netbox/listRows.ts';
import { branchChangeMessages } from './branchChangeMessages.ts';
import { completeCreation } from './completeCreation.ts';
import { completeUpdate } from './completeUpdate.ts';
import {
  type ChangeSource,
  catchRejection,
  type GuestResolver,
  type ResolvedChange,
} from './guestResolver.ts';
import { kindOf, vmidOf } from './netboxVms.ts';
import { reserveVmid } from './newVmids.ts';
import { payloadFor, withoutUnset } from './pluginPayload.ts';
import { readVmParts, type VmParts } from './vmParts.ts';

/** Adds the data that the NetBox plugin omits from its change requests. */

/** A change in the form that the planner expects. */
export interface CompletedChange {
  readonly diff: IntentDiff;
  /** Warnings about values in NetBox that will not be applied. */
  readonly warnings: readonly string[];
}

/**
 * Adds the data that the plugin omits from one cluster's changes. Plan requests have no payload, and apply requests
 * lack a new guest's disks, interfaces and VMID. A change that cannot be completed is replaced by its error.
 *
 * @param reserved VMIDs that are about to be used in this cluster; newly chosen ones are added
 */
export async function completeChanges(
  changes: readonly ResolvedChange[],
  resolver: GuestResolver,
  reserved: Set<number>,
): Promise<(CompletedChange | ChangeRejectedError)[]> {
  const vmSources = changes.flatMap(({ diff, source }) =>
    'vm' in source && diff.op !== 'delete' ? { ...source, isNew: diff.op === 'create' } : [],
  );
  const toVmIds = (sources: typeof vmSources): number[] => sources.map(({ vm }) => vm.id);
  let pendingRead: ReturnType<typeof readVmParts> | undefined;
  const loadVmParts = async ({ client, vm }: ChangeSource): Promise<VmParts> => {
    pendingRead ??= readVmParts(client, toVmIds(vmSources), toVmIds(vmSources.filter(({ isNew }) => isNew)));
    return (await pendingRead)(vm.id);
  };
  const completed: (CompletedChange | ChangeRejectedError)[] = [];
  for (const change of changes)
    completed.push(
      await catchRejection(complete(change, resolver, loadVmParts, reserved).catch(toRejection)),
    );
  return completed;
}

async function complete(
  { diff, cluster, source }: ResolvedChange,
  resolver: GuestResolver,
  loadVmParts: (source: ChangeSource) => Promise<VmParts>,
  reserved: Set<number>,
): Promise<CompletedChange> {
  if ('readError' in source)
    return {
      diff: normalizeNetBoxDiff(diff),
      warnings:
        diff.op === 'delete' || diff.payload?.disk_gb != null
          ? []
          : [branchChangeMessages.disksNotCompared({ cause: source.readError })],
    };
  const { vm, changes } = source;
  const kind = diff.kind === 'qemu' || diff.kind === 'lxc' ? diff.kind : kindOf(vm);
  const baseDiff = { ...diff, kind, netbox_id: vm.id, name: null };
  if (diff.op === 'delete') return { diff: { ...baseDiff, payload: { vmid: vmidOf(vm) } }, warnings: [] };
  const parts = await loadVmParts(source);
  // The plugin builds every update payload in the QEMU format, even for a container.
  const provided = withoutUnset(
    diff.payload ?? payloadFor(vm, parts.intent, diff.op === 'create' ? kind : 'qemu'),
  );
  if (diff.op === 'create') {
    const nodes = (await resolver.probe(cluster).facts()).nodes.map(({ name }) => name);
    const { payload, warnings } = completeCreation(provided, { vm, kind, parts }, nodes);
    payload.vmid ??=
      diff.desired_vmid ??
      vm.state?.proxmox_vm_id ??
      (await reserveVmid(cluster, reserved, await resolver.netbox()));
    return { diff: normalizeNetBoxDiff({ ...baseDiff, payload: withoutUnset(payload) }), warnings };
  }
  const vmid = vmidOf(vm) ?? 0;
  const live = (await resolver.liveGuest(cluster, vmid))?.values ?? {};
  const { payload, notes, warnings } = completeUpdate(provided, { vm, kind, parts, changes, live });
  const normalized = normalizeNetBoxDiff({ ...baseDiff, payload: withoutUnset({ ...payload, vmid }) });
  return {
    diff:
      notes === null ? normalized : { ...normalized, payload: { ...normalized.payload, description: notes } },
    warnings,
  };
}

function toRejection(error: unknown): never {
  if (!isNetBoxFailure(error)) throw error;
  throw new ChangeRejectedError(
    502,
    'not_readable',
    branchChangeMessages.dataUnreadable({ reason: error.message.replace(/\.$/, '') }),
  );
}
