import { parsePropertyString } from '../../../base/propertyString.ts';
import type { GuestKind } from '../../../contract/intent/guestPayload.ts';
import { reasonCodes } from '../../../contract/intent/reasonCodes.ts';
import { isPlaceholderDescription, notesOf, splitNotes } from '../../../netbox/notes.ts';
import { ChangeRejectedError } from '../../changes/changeRejectedError.ts';
import { isDiskKey } from '../../changes/guest/deviceRules.ts';
import { parseGib } from '../../changes/guest/devices.ts';
import { mbToGib } from '../../changes/normalizeNetBoxDiff.ts';
import { branchChangeMessages } from './branchChangeMessages.ts';
import type { BranchChanges } from './branchChanges.ts';
import type { CompletedPayload } from './completeCreation.ts';
import type { NetBoxVm } from './netboxVms.ts';
import type { Payload } from './pluginPayload.ts';
import type { NetBoxDisk, VmParts } from './vmParts.ts';

/** Reduces a guest update from the NetBox plugin to the fields changed in its NetBox branch, and adds the disks. */

export interface UpdateContext {
  readonly vm: NetBoxVm;
  readonly kind: GuestKind;
  readonly parts: VmParts;
  /** `null` if the branch's changes are unknown. */
  readonly changes: BranchChanges | null;
  /** The guest's configuration. */
  readonly live: Readonly<Record<string, string>>;
}

/** Maps NetBox VM fields to payload fields. */
const payloadFields = {
  name: 'name',
  vcpus: 'cores',
  memory: 'memory',
  tags: 'tags',
  description: 'description',
  disk: 'disk_gb',
};

/**
 * Limits an update to what the branch changed and adds the disks from NetBox. The plugin repeats every value, which
 * would undo whatever was changed in Proxmox since the last sync.
 *
 * @returns the payload, the warnings and, if the guest's notes contain a metadata block, the complete new notes
 * @throws ChangeRejectedError when a changed disk cannot be matched
 */
export function completeUpdate(
  provided: Readonly<Payload>,
  context: UpdateContext,
): CompletedPayload & { readonly notes: string | null } {
  const { vm, parts, changes, live } = context;
  // The target node is where the guest was created. It may have migrated since.
  const { node: _node, ...payload }: Payload = provided;
  const providedNotes = splitNotes(typeof provided.description === 'string' ? provided.description : null);
  if (changes !== null) {
    for (const [field, name] of Object.entries(payloadFields))
      if (!changes.isChanged('vm', vm.id, field)) delete payload[name];
    if (changes.listByVm('intent', vm.id).length === 0) delete payload.cloud_init;
    if (parts.disks.length === 0 && changes.isChanged('vm', vm.id, 'disk')) payload.disk_gb = vm.disk;
  }
  const disks = parts.disks.flatMap((disk) => changedDisk(disk, context) ?? []);
  if (disks.length > 0) Object.assign(payload, { disks, disk_gb: null });
  const hasBlock = (providedNotes.metadata ?? splitNotes(live.description ?? null).metadata) !== null;
  const title = payload.description === undefined ? '' : providedNotes.text;
  return {
    payload: hasBlock ? { ...payload, description: null } : payload,
    notes: hasBlock ? buildNotes(live.description ?? null, title, providedNotes.metadata) : null,
    warnings: changes === null ? [] : unappliedChanges(context, changes),
  };
}

function changedDisk(
  { id, name, size }: NetBoxDisk,
  { vm, kind, parts, changes, live }: UpdateContext,
): Payload | null {
  const liveDisks = Object.keys(live).filter(
    (key) =>
      isDiskKey(kind, key) &&
      !/^(efidisk|tpmstate)/.test(key) &&
      !/media=cdrom|cloudinit/.test(live[key] ?? ''),
  );
  const isOnlyDisk = parts.disks.length === 1 && liveDisks.length === 1;
  const key = isDiskKey(kind, name) ? name : isOnlyDisk ? liveDisks[0] : undefined;
  const liveGib = parseGib(parsePropertyString(live[key ?? ''] ?? '').pairs.get('size'));
  // The sync rounds up to whole MiB.
  if (liveGib !== null && Math.ceil(liveGib * 1024) === size) return null;
  const isChanged =
    changes?.isChanged('disk', id, 'size') ??
    (liveGib !== null && size > liveGib * 1024 && liveDisks.includes(key ?? ''));
  if (!isChanged) return null;
  if (key === undefined)
    throw new ChangeRejectedError(
      422,
      reasonCodes.diskAmbiguous,
      branchChangeMessages.diskNotFound({
        disk: name,
        vm: vm.name,
        example: kind === 'lxc' ? 'rootfs' : 'scsi1',
      }),
    );
  if (live[key] !== undefined) return { key, size_gib: mbToGib(size) };
  const storage = parts.intent?.target_storage ?? live[liveDisks[0] ?? '']?.split(':', 1)[0];
  return { key, size_gib: mbToGib(size), ...(storage === undefined ? {} : { storage }) };
}

/** Returns the notes with a new first line, where one is given, and exactly one metadata block at the end. */
function buildNotes(notes: string | null, title: string, metadata: string | null): string | null {
  const currentNotes = splitNotes(notes);
  const shouldKeepTitle = title === '' || isPlaceholderDescription(title) || title === notesOf(notes).title;
  const block = metadata ?? currentNotes.metadata;
  if (shouldKeepTitle && block === currentNotes.metadata) return null;
  const text = shouldKeepTitle
    ? currentNotes.text
    : [title, ...currentNotes.text.split('\n').slice(1)].join('\n');
  return `${text}\n\n\`\`\`netbox-metadata\n${block}\n\`\`\``.trimStart();
}

function unappliedChanges({ vm }: UpdateContext, changes: BranchChanges): string[] {
  const hasTargetNodeChanged = changes
    .listByVm('intent', vm.id)
    .some(({ id }) => changes.isChanged('intent', id, 'target_node'));
  const findings: readonly [boolean, string][] = [
    [
      changes.listByVm('disk', vm.id).some(({ action }) => action === 'delete'),
      branchChangeMessages.disksNotDeleted(),
    ],
    [changes.listByVm('interface', vm.id).length > 0, branchChangeMessages.interfacesNotApplied()],
    [changes.isChanged('vm', vm.id, 'status'), branchChangeMessages.statusNotApplied()],
    [hasTargetNodeChanged || changes.isChanged('vm', vm.id, 'device'), branchChangeMessages.notMigrated()],
  ];
  return findings.flatMap(([applies, text]) => (applies ? text : []));
}
