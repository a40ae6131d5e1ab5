import { isDiskKey } from '../../../base/deviceKeys.ts';
import { parseDisk, parseDisks, sizeGibOf } from '../../../base/guestDisk.ts';
import { isRecord } from '../../../base/parseJson.ts';
import type { GuestKind } from '../../../contract/intent/guestPayload.ts';
import { reasonCodes } from '../../../contract/intent/reasonCodes.ts';
import { explain } from '../../../contract/operate/findingCatalog.ts';
import { type CheckResult, warning } from '../../changes/checks/findings/checkResult.ts';
import { checkMessages } from '../../changes/checks/findings/findingMessages.ts';
import { configuredCpus } from '../../changes/checks/settings/netBoxFields.ts';
import { mbToGib } from '../../changes/checks/settings/normalizeNetBoxDiff.ts';
import { ChangeRejectedError } from '../../changes/facts/changeRejectedError.ts';
import { branchChangeMessages } from './branchChangeMessages.ts';
import type { BranchChanges } from './branchChanges.ts';
import { type NetBoxVm, startsOnBoot } from './netboxVms.ts';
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
  disk: 'disk_gb',
};

/**
 * Limits an update to what the branch changed and adds the disks from NetBox. The plugin repeats every value, which
 * would undo whatever was changed in Proxmox since the last sync.
 *
 * @throws ChangeRejectedError when a changed disk cannot be matched
 */
export function completeUpdate(
  provided: Readonly<Payload>,
  context: UpdateContext,
): { readonly payload: Payload; readonly warnings: readonly CheckResult[] } {
  const { vm, kind, parts, changes } = context;
  // The target node is where the guest was created. It may have migrated since.
  const { node: _node, ...payload }: Payload = provided;
  if (changes !== null) {
    for (const [field, name] of Object.entries(payloadFields))
      if (!changes.isChanged('vm', vm.id, field)) delete payload[name];
    if (changes.isChanged('vm', vm.id, 'start_on_boot')) payload.onboot = startsOnBoot(vm);
    if (kind === 'lxc' && isIntentChanged(vm, changes, 'swap')) payload.swap = parts.intent?.swap;
    payload.cloud_init = changedCloudInit(payload.cloud_init, vm, changes);
    if (parts.disks.length === 0 && changes.isChanged('vm', vm.id, 'disk')) payload.disk_gb = vm.disk;
  }
  const disks = parts.disks.flatMap((disk) => changedDisk(disk, context) ?? []);
  if (disks.length > 0) Object.assign(payload, { disks, disk_gb: null });
  if (changes === null) return { payload, warnings: [] };
  return {
    payload,
    warnings: [
      ...overwrittenValues(context, changes),
      ...unappliedChanges(context, changes).map((text) =>
        warning('not_applied', explain(checkMessages.notApplied.finding(), text)),
      ),
    ],
  };
}

function isIntentChanged(vm: NetBoxVm, changes: BranchChanges, field: string): boolean {
  return changes.listByVm('intent', vm.id).some(({ id }) => changes.isChanged('intent', id, field));
}

function changedCloudInit(settings: unknown, vm: NetBoxVm, changes: BranchChanges): Payload | null {
  const changed = Object.entries(isRecord(settings) ? settings : {}).filter(([name]) =>
    isIntentChanged(vm, changes, `cloud_init_${name}`),
  );
  return changed.length === 0 ? null : Object.fromEntries(changed);
}

/** Warns about each value that both the branch and a user in Proxmox have changed. */
function overwrittenValues({ vm, kind, live }: UpdateContext, changes: BranchChanges): CheckResult[] {
  const { before, after } = changes.vmVersions(vm.id);
  const liveValues = {
    vcpus: configuredCpus(kind, live),
    // A VM's memory can be a property string, such as `current=2048`.
    memory: Number(/\d+/.exec(live.memory ?? '')?.[0]) || null,
  };
  return Object.entries(liveValues).flatMap(([field, actual]) => {
    const expected = Number(before[field]);
    const desired = Number(after[field]);
    return !actual || !expected || !desired || new Set([actual, expected, desired]).size < 3
      ? []
      : warning(
          'changed_in_proxmox',
          branchChangeMessages.valueOverwritten.finding({ field, actual, expected }),
        );
  });
}

function changedDisk(
  { id, name, size }: NetBoxDisk,
  { vm, kind, parts, changes, live }: UpdateContext,
): Payload | null {
  const liveDisks = parseDisks(live)
    .filter(({ role }) => role === 'data')
    .map(({ key }) => key);
  const isOnlyDisk = parts.disks.length === 1 && liveDisks.length === 1;
  const key = isDiskKey(kind, name) ? name : isOnlyDisk ? liveDisks[0] : undefined;
  const liveGib = key === undefined ? null : sizeGibOf(parseDisk(key, live[key] ?? ''));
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

function unappliedChanges({ vm }: UpdateContext, changes: BranchChanges): string[] {
  const hasTargetNodeChanged = isIntentChanged(vm, changes, 'target_node');
  const findings: readonly [boolean, string][] = [
    [changes.isChanged('vm', vm.id, 'status'), branchChangeMessages.statusNotApplied()],
    [hasTargetNodeChanged || changes.isChanged('vm', vm.id, 'device'), branchChangeMessages.notMigrated()],
  ];
  return findings.flatMap(([applies, text]) => (applies ? text : []));
}
