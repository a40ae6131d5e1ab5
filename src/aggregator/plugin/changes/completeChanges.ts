import type { IntentDiff } from '../../../contract/intent/diff.ts';
import { explain } from '../../../contract/operate/findingCatalog.ts';
import { splitNotes } from '../../../netbox/desired/notes.ts';
import { fingerprintOf } from '../../../netbox/reconcile/valueFingerprint.ts';
import { type CheckResult, warning } from '../../changes/checks/findings/checkResult.ts';
import { checkMessages } from '../../changes/checks/findings/findingMessages.ts';
import { normalizeNetBoxDiff } from '../../changes/checks/settings/normalizeNetBoxDiff.ts';
import { ChangeRejectedError } from '../../changes/facts/changeRejectedError.ts';
import { isNetBoxFailure } from '../../netbox/read/listRows.ts';
import { branchChangeMessages } from './branchChangeMessages.ts';
import { applyJobsPath, type BranchChanges } from './branchChanges.ts';
import { completeCreation } from './completeCreation.ts';
import { completeUpdate } from './completeUpdate.ts';
import {
  type ChangeSource,
  catchRejection,
  type GuestResolver,
  type ResolvedChange,
} from './guestResolver.ts';
import { type DescriptionChange, mergeNotes } from './mergeNotes.ts';
import { mergeTags, readTagChanges } from './mergeTags.ts';
import { kindOf, type NetBoxVm, vmidOf } from './netboxVms.ts';
import { reserveVmid } from './newVmids.ts';
import { type Payload, payloadFor, withoutUnset, withUniformNames } from './pluginPayload.ts';
import { requireSendable } from './requireSendable.ts';
import { describeUnappliedFields } from './unappliedFields.ts';
import { readVmParts, type VmParts } from './vmParts.ts';

/** Adds the data that the NetBox plugin omits from its change requests. */

/** A change in the form that the planner expects. */
export interface CompletedChange {
  readonly diff: IntentDiff;
  /** Warnings about values that will be lost, overwritten or not applied. */
  readonly warnings: readonly CheckResult[];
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
  if ('readError' in source) return completeWithoutNetBox(diff, source.readError);
  const { vm, changes } = source;
  // The plan summary page sends no payload, and sends `qemu` for a container that exists only in the branch.
  const kind = diff.kind === 'lxc' || (diff.kind === 'qemu' && diff.payload != null) ? diff.kind : kindOf(vm);
  const baseDiff = { ...diff, kind, netbox_id: vm.id, name: null };
  if (diff.op === 'delete')
    return {
      diff: { ...baseDiff, payload: { vmid: vmidOf(vm) } },
      warnings: [warning('netbox_data_deleted', branchChangeMessages.netboxDataDeleted.finding())],
    };
  const parts = await loadVmParts(source);
  const provided = withoutUnset(withUniformNames(diff.payload ?? payloadFor(vm, parts.intent, kind)));
  // Only the merge validator and the plan summary page send no payload.
  const isBeforeMerge = diff.payload == null;
  const unapplied = (payload: Payload): CheckResult[] =>
    describeUnappliedFields(changes, { vm, parts, payload, isNew: diff.op === 'create' }).map((text) =>
      warning('not_applied', explain(checkMessages.notApplied.finding(), text)),
    );
  if (diff.op === 'create') {
    const template =
      typeof provided.template_vmid === 'number'
        ? await resolver.liveGuest(cluster, provided.template_vmid)
        : null;
    const nodes = (await resolver.probe(cluster).facts()).nodes.map(({ name }) => name);
    const { payload, warnings } = completeCreation(provided, { vm, kind, parts }, nodes, template?.values);
    payload.vmid ??=
      diff.desired_vmid ??
      vm.state?.proxmox_vm_id ??
      (await reserveVmid(cluster, reserved, await resolver.netbox()));
    if (isBeforeMerge)
      requireSendable(await resolver.pluginVersion(), vm, parts.intent, {
        vmid: payload.vmid,
        node: payload.node,
      });
    return {
      diff: normalizeNetBoxDiff({ ...baseDiff, payload: withoutUnset(payload) }),
      warnings: [
        ...warnings.map((text) => warning('not_applied', explain(checkMessages.notApplied.finding(), text))),
        ...unapplied(payload),
      ],
    };
  }
  // A permission's constraint hides rows without an error.
  if (changes?.vmIds('update').includes(vm.id) !== true)
    throw unknownChanges(branchChangeMessages.changesHidden({ vm: vm.name }));
  const vmid = vmidOf(vm) ?? 0;
  const guest = await resolver.liveGuest(cluster, vmid);
  const live = guest?.values ?? {};
  const { payload, warnings } = completeUpdate(provided, {
    vm,
    kind,
    parts,
    changes,
    node: guest?.node ?? null,
    live,
  });
  const notes = mergeNotes(descriptionChange(provided.description, vm, changes), live.description ?? '');
  const tags = mergeTags(await readTagChanges(source, changes), live.tags ?? '');
  if (isBeforeMerge && guest !== null && Object.keys({ ...payload, ...tags, ...notes.fields }).length > 0) {
    // The apply job sends only its own ID, through which the branch is found.
    if (!(await resolver.canView(applyJobsPath)))
      throw unknownChanges(branchChangeMessages.changesHidden({ vm: vm.name }));
    requireSendable(await resolver.pluginVersion(), vm, parts.intent, { vmid, node: guest.node });
  }
  const normalized = normalizeNetBoxDiff({ ...baseDiff, payload: { ...payload, vmid } });
  return {
    diff: { ...normalized, payload: { ...normalized.payload, ...tags, ...notes.fields } },
    warnings: [...notes.warnings, ...warnings, ...unapplied(payload)],
  };
}

/** @throws ChangeRejectedError for an update, whose payload does not show which fields were changed */
function completeWithoutNetBox(diff: IntentDiff, cause: string): CompletedChange {
  if (diff.op === 'update') throw unknownChanges(branchChangeMessages.changesUnreadable({ cause }));
  return {
    diff: normalizeNetBoxDiff(diff),
    warnings:
      diff.op === 'delete' || diff.payload?.disk_gb != null
        ? []
        : [warning('not_applied', branchChangeMessages.disksNotCompared.finding({ cause }))],
  };
}

function unknownChanges(message: string): ChangeRejectedError {
  return new ChangeRejectedError(409, 'changes_unknown', message);
}

function descriptionChange(provided: unknown, vm: NetBoxVm, changes: BranchChanges): DescriptionChange {
  const { text, metadata } = splitNotes(typeof provided === 'string' ? provided : null);
  return {
    text: changes.isChanged('vm', vm.id, 'description') ? text : '',
    metadata,
    previous: fingerprintOf(changes.vmVersions(vm.id).before.description),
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
