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
import { completeCreation } from './completeCreation.ts';
import { completeUpdate } from './completeUpdate.ts';
import {
  type ChangeSource,
  catchRejection,
  type GuestResolver,
  type ResolvedChange,
} from './guestResolver.ts';
import { getDiffVmid } from './matchVm.ts';
import { type DescriptionChange, mergeNotes } from './mergeNotes.ts';
import { mergeTags, readTagChanges, type TagChanges, tagNamesSchema } from './mergeTags.ts';
import { kindOf, ownershipOfVm, vmidOf } from './netboxVms.ts';
import { reserveVmid } from './newVmids.ts';
import { type Payload, payloadFor, withoutUnset } from './pluginPayload.ts';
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
  if ('readError' in source) return completeWithoutNetBox({ diff, cluster }, source.readError, resolver);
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
  // The plugin builds every update payload in the QEMU format, even for a container.
  const provided = withoutUnset(
    diff.payload ?? payloadFor(vm, parts.intent, diff.op === 'create' ? kind : 'qemu'),
  );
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
    return {
      diff: normalizeNetBoxDiff({ ...baseDiff, payload: withoutUnset(payload) }),
      warnings: [
        ...warnings.map((text) => warning('not_applied', explain(checkMessages.notApplied.finding(), text))),
        ...unapplied(payload),
      ],
    };
  }
  const vmid = vmidOf(vm) ?? 0;
  const live = (await resolver.liveGuest(cluster, vmid))?.values ?? {};
  const { payload, warnings } = completeUpdate(provided, { vm, kind, parts, changes, live });
  const normalized = normalizeNetBoxDiff({ ...baseDiff, payload: withoutUnset({ ...payload, vmid }) });
  const tags = await readTagChanges(source, provided.tags);
  return withTagsAndNotes(
    { diff: normalized, warnings: [...warnings, ...unapplied(payload)] },
    tags,
    descriptionChange(provided.description, source),
    live,
  );
}

/** If a registered NetBox cannot show what an update changed, the update removes no tags and no notes. */
async function completeWithoutNetBox(
  { diff, cluster }: Omit<ResolvedChange, 'source'>,
  cause: string,
  resolver: GuestResolver,
): Promise<CompletedChange> {
  const { tags, description, disk_gb: diskSize } = diff.payload ?? {};
  const change = {
    diff: normalizeNetBoxDiff(diff),
    warnings:
      diff.op === 'delete' || diskSize != null
        ? []
        : [warning('not_applied', branchChangeMessages.disksNotCompared.finding({ cause }))],
  };
  if (diff.op !== 'update' || !resolver.hasNetBox) return change;
  const live = (await resolver.liveGuest(cluster, getDiffVmid(diff) ?? 0))?.values ?? {};
  const added = tagNamesSchema.parse(tags).map((name) => ({ name }));
  if (tags != null)
    change.warnings.push(warning('not_applied', branchChangeMessages.tagsNotRemoved.finding()));
  return withTagsAndNotes(change, { added, removed: [] }, descriptionChange(description, null), live);
}

function descriptionChange(provided: unknown, source: ChangeSource | null): DescriptionChange {
  const { text, metadata } = splitNotes(typeof provided === 'string' ? provided : null);
  if (source === null) return { text, metadata, previous: null };
  const { vm, changes } = source;
  if (changes === null) return { text, metadata, previous: ownershipOfVm(vm)?.fields.description ?? null };
  return {
    text: changes.isChanged('vm', vm.id, 'description') ? text : '',
    metadata,
    previous: fingerprintOf(changes.vmVersions(vm.id).before.description),
  };
}

/** Replaces NetBox's complete tag list and description with edits of the guest's own tags and notes. */
function withTagsAndNotes(
  { diff, warnings }: CompletedChange,
  tags: TagChanges,
  description: DescriptionChange,
  live: Readonly<Record<string, string>>,
): CompletedChange {
  const { netbox_tags: _tags, notes_title: _title, ...payload } = diff.payload ?? {};
  const notes = mergeNotes(description, live.description ?? '');
  return {
    diff: { ...diff, payload: { ...payload, ...mergeTags(tags, live.tags ?? ''), ...notes.fields } },
    warnings: [...notes.warnings, ...warnings],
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
