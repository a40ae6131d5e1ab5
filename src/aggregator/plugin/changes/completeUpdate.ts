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
import { type Payload, withoutUnset } from './pluginPayload.ts';
import type { NetBoxDisk, VmParts } from './vmParts.ts';

/** Reduces a guest update from the NetBox plugin to the fields changed in its NetBox branch, and adds the disks. */

export interface UpdateContext {
  readonly vm: NetBoxVm;
  readonly kind: GuestKind;
  readonly parts: VmParts;
  readonly changes: BranchChanges;
  /** The guest's node, or `null` if the guest does not exist. */
  readonly node: string | null;
  /** The guest's configuration. */
  readonly live: Readonly<Record<string, string>>;
}

/**
 * Returns the fields that the branch changed, with the disks from NetBox. The plugin repeats every value, which would
 * undo whatever was changed in Proxmox since the last sync, so nothing else of its payload is used.
 *
 * @throws ChangeRejectedError when a changed disk cannot be matched
 */
export function completeUpdate(
  provided: Readonly<Payload>,
  context: UpdateContext,
): { readonly payload: Payload; readonly warnings: readonly CheckResult[] } {
  const { vm, kind, parts, changes } = context;
  const isChanged = (field: string): boolean => changes.isChanged('vm', vm.id, field);
  const disks = parts.disks.flatMap((disk) => changedDisk(disk, context) ?? []);
  const payload = withoutUnset({
    name: isChanged('name') ? provided.name : null,
    cores: isChanged('vcpus') ? provided.cores : null,
    memory: isChanged('memory') ? provided.memory : null,
    onboot: isChanged('start_on_boot') ? startsOnBoot(vm) : null,
    swap: kind === 'lxc' && isIntentChanged(vm, changes, 'swap') ? parts.intent?.swap : null,
    cloud_init: changedCloudInit(provided.cloud_init, vm, changes),
    disk_gb: parts.disks.length === 0 && isChanged('disk') ? vm.disk : null,
    disks: disks.length > 0 ? disks : null,
  });
  return {
    payload,
    warnings: [
      ...overwrittenValues(context),
      ...unappliedChanges(context).map((text) =>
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
function overwrittenValues({ vm, kind, changes, live }: UpdateContext): CheckResult[] {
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
  if (!changes.isChanged('disk', id, 'size')) return null;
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

function unappliedChanges({ vm, parts, changes, node }: UpdateContext): string[] {
  const hasTargetNodeChanged =
    isIntentChanged(vm, changes, 'target_node') && parts.intent?.target_node !== node;
  const findings: readonly [boolean, string][] = [
    [changes.isChanged('vm', vm.id, 'status'), branchChangeMessages.statusNotApplied()],
    [hasTargetNodeChanged || changes.isChanged('vm', vm.id, 'device'), branchChangeMessages.notMigrated()],
  ];
  return findings.flatMap(([applies, text]) => (applies ? text : []));
}
