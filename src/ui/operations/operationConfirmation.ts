import { plainText } from '../../base/text.ts';
import type { ProtectionLevel } from '../../contract/intent/protection.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import { declarationOf } from '../../contract/operate/guest/guestOperations.ts';
import { type OperationName, operations } from '../../contract/operate/operations.ts';
import type { OptionValues } from '../../contract/operate/optionDeclarations.ts';
import type { Confirmation } from '../changes/applyConfirmation.ts';
import { changeTextMessages } from '../changes/changeTextMessages.ts';
import { formatGuestTitle } from '../changes/planText.ts';
import { runStateMessages } from '../changes/runStateMessages.ts';
import { haImpact, migrationDowntime } from './haImpact.ts';
import { haImpactMessages } from './haImpactMessages.ts';
import { type GuestRowOperation, isHaOperation } from './operationChecks.ts';

/** What a confirmation says about a guest. */
export type ConfirmedGuest = Pick<Guest, 'kind' | 'vmid' | 'name' | 'haManaged'>;

/** The effects of an operation that depend on its options or its guests. */
export interface OperationImpact {
  /** Replaces the operation's own warning. */
  readonly downtime?: string | null;
  readonly sideEffects?: readonly string[];
}

/** The operations whose title cannot be followed by the guest, as "Shut Down" can. */
const actionTexts: Partial<Record<GuestRowOperation, (params: { subject: string }) => string>> = {
  delete_snapshot: haImpactMessages.deleteSnapshotOf,
  backup: haImpactMessages.backUp,
  move_disk: haImpactMessages.moveDiskOf,
  grow_disk: haImpactMessages.growDiskOf,
  add_to_backup_job: haImpactMessages.addToBackupJob,
  create_backup_job: haImpactMessages.createBackupJobFor,
  enable_backup_job: haImpactMessages.enableBackupJobOf,
  protect_backups: haImpactMessages.protectBackupsOf,
  replicate: haImpactMessages.replicate,
  sync_replication: haImpactMessages.syncReplicaOf,
  schedule_replication: haImpactMessages.scheduleReplicationOf,
  enable_replication: haImpactMessages.enableReplicationOf,
  disable_replication: haImpactMessages.disableReplicationOf,
  repair_replication: haImpactMessages.repairReplicationOf,
  remove_replication: haImpactMessages.removeReplicationOf,
  revert: haImpactMessages.revertChangesOf,
  add_to_ha: haImpactMessages.addToHa,
  remove_from_ha: haImpactMessages.removeFromHa,
  set_ha_state: haImpactMessages.setStateOf,
  change_ha_resource: haImpactMessages.changeHaSettingsOf,
  migrate_with_ha: haImpactMessages.migrateWithHa,
  relocate_with_ha: haImpactMessages.relocateWithHa,
};

const maxListed = 12;
/** An operation that would run without any question is confirmed if at least this many guests are selected. */
const largeBatchThreshold = 10;

/** Returns the label of a single guest, or the number of guests. */
export function guestsLabel([first, ...others]: readonly Omit<ConfirmedGuest, 'haManaged'>[]): string {
  return first !== undefined && others.length === 0
    ? formatGuestTitle(first)
    : runStateMessages.guestCount({ count: others.length + 1 });
}

/**
 * Returns the confirmation for an operation on guests; `null` if the operation causes no downtime and has no warnings.
 *
 * The last argument can override the operation's default warning and add further side effects.
 */
export function operationConfirmation(
  operation: GuestRowOperation,
  guests: readonly ConfirmedGuest[],
  cluster: string,
  level: ProtectionLevel | null,
  {
    downtime = operations[operation].warning ?? null,
    sideEffects = [] as readonly string[],
    hasWarnings = false,
  } = {},
): Confirmation | null {
  const { title } = operations[operation];
  if (downtime === null && !hasWarnings) return null;
  const subject = guestsLabel(guests);
  const lines = [
    ...(downtime === null ? [] : [downtime]),
    ...impliedEffects(operation, guests),
    ...sideEffects,
  ];
  if (guests.length > 1) {
    lines.push('', ...guests.slice(0, maxListed).map((guest) => formatGuestTitle(guest)));
    if (guests.length > maxListed)
      lines.push(changeTextMessages.andMore({ count: guests.length - maxListed }));
  }
  const action = actionTexts[operation]?.({ subject }) ?? `${title} ${subject}`;
  return clusterConfirmation({ action, lines, button: title }, cluster, level);
}

/** Returns the confirmation of an action. On a protected cluster, the user must type the cluster's name. */
export function clusterConfirmation(
  {
    action,
    lines,
    button,
  }: { readonly action: string; readonly lines: readonly string[]; readonly button: string },
  cluster: string,
  level: ProtectionLevel | null,
): Confirmation {
  const name = plainText(cluster, 60);
  return level === 'protected'
    ? {
        kind: 'typed',
        title: action,
        prompt: `${lines.filter((line) => line !== '').join(' ')} ${haImpactMessages.typeClusterToContinue({ cluster: name })}`,
        expected: cluster,
        mismatchMessage: changeTextMessages.clusterNameMismatch(),
      }
    : {
        kind: 'modal',
        title: haImpactMessages.confirmQuestion({ action, cluster: name }),
        detail: lines.join('\n'),
        button,
      };
}

/** Returns the confirmation for which the user types a node's name. */
export function nodeConfirmation(title: string, node: string, effects: readonly string[] = []): Confirmation {
  const prompt = [...effects, haImpactMessages.typeNodeName({ node })].join(' ');
  return {
    kind: 'typed',
    title,
    prompt,
    expected: node,
    mismatchMessage: haImpactMessages.nodeNameMismatch(),
  };
}

/** Returns the title of the confirmation of an operation on a node. */
export function nodeAction(operation: OperationName, node: string, options: OptionValues): string {
  const { title, confirmationTitle } = operations[operation];
  return confirmationTitle?.(node, options) ?? `${title} ${node}`;
}

/**
 * Returns the last argument of {@link operationConfirmation}: the effects that depend on the options or the guests.
 *
 * @param selectedCount the number of guests in all clusters.
 */
export function guestOperationImpact(
  operation: GuestRowOperation,
  guests: readonly Pick<Guest, 'kind' | 'status'>[],
  options: OptionValues,
  selectedCount = guests.length,
): OperationImpact {
  if (isHaOperation(operation)) return haImpact(operation, guests, options);
  const { name, mode, storage, job, disk } = options;
  // Containers cannot be migrated live.
  if (operation === 'migrate') return { downtime: migrationDowntime('migrate_with_ha', guests) };
  if (operation === 'delete_snapshot')
    return { sideEffects: [haImpactMessages.snapshotName({ name: plainText(String(name), 40) })] };
  if (operation === 'move_disk') {
    const names = { disk: plainText(String(disk), 20), storage: plainText(String(storage), 63) };
    return { sideEffects: [haImpactMessages.diskTarget(names)] };
  }
  if (operation === 'backup') {
    const jobNotes = job === undefined ? [] : [haImpactMessages.backupOfJob()];
    if (mode === 'stop' || mode === 'suspend')
      return { downtime: haImpactMessages.backupDowntime({ mode }), sideEffects: jobNotes };
    const target = haImpactMessages.backupStorage({ storage: plainText(String(storage), 63) });
    return { sideEffects: [target, ...jobNotes] };
  }
  const needsInput = Object.values(declarationOf(operation).options).some(
    ({ isOptional }) => isOptional !== true,
  );
  if (selectedCount >= largeBatchThreshold && operations[operation].warning === undefined && !needsInput)
    return { downtime: haImpactMessages.largeBatch({ count: selectedCount }) };
  return {};
}

/** Describes the less obvious things that Proxmox and HA do as part of an operation. */
export function impliedEffects(operation: GuestRowOperation, guests: readonly ConfirmedGuest[]): string[] {
  if (operation === 'reboot' && guests.some(({ kind }) => kind === 'lxc'))
    return [haImpactMessages.containerRebootTimeout()];
  if (operation !== 'shutdown' && operation !== 'stop') return [];
  const managed = guests.filter(({ haManaged }) => haManaged === 'managed').length;
  if (managed === 0) return [];
  return [
    guests.length === 1
      ? haImpactMessages.keepStoppedSingle()
      : haImpactMessages.keepStoppedMultiple({ count: managed }),
    ...(operation === 'shutdown' ? [haImpactMessages.haShutdownTimeout()] : []),
  ];
}
