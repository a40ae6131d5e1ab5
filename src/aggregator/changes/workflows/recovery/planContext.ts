import { parsePropertyString } from '../../../../base/propertyString.ts';
import type { BackupCopy } from '../../../../contract/model/storage/backupCopy.ts';
import type { GuestCoverage } from '../../../../contract/model/storage/backupCoverage.ts';
import { explain } from '../../../../contract/operate/findingCatalog.ts';
import type { OperationStep } from '../../../../contract/operate/operationRoutes.ts';
import type {
  GuestChoices,
  PlannedGuest,
  RecoveryChoices,
  RecoveryFinding,
} from '../../../../contract/operate/recovery.ts';
import type { ListedBackup } from '../../../../contract/operate/restore.ts';
import type { LostHardware } from '../../../../domain/hardware/lostHardware.ts';
import type { BackupJobRecord } from '../../../../pve/clusterRecords.ts';
import type { GuestIdentity } from '../../../../pve/guestIdentity.ts';
import { allocatedDisks, type SavedDisk } from '../../../../pve/savedConfig.ts';
import type { StartNeed } from '../../../../pve/startNeeds.ts';
import { readNumber } from '../../../../pve/values.ts';
import type { SavedGuest } from '../../../collect/backups/backupInventory.ts';
import type { RecoveredGuest } from '../../../store/repositories/recoveryRepository.ts';
import type { TestedBackup } from '../../../store/repositories/restoreTestRepository.ts';
import { firstBlocker } from '../../checks/feasibility/findings.ts';
import { type CheckResult, warning } from '../../checks/findings/checkResult.ts';
import { checkMessages } from '../../checks/findings/findingMessages.ts';
import type { CopyReader, FoundCopy } from '../../checks/guards/duplicates/copyReader.ts';
import { guestSize } from '../../checks/settings/guestChanges.ts';
import type { RestoreTarget } from '../../execution/guestCalls/restoreCall.ts';
import type { GuestSeries } from '../../facts/backupOwners/splitBackups.ts';
import type { ClusterFacts } from '../../facts/cluster/clusterFacts.ts';
import type { ClusterProbe, OrphanedVolumes } from '../../facts/cluster/clusterProbe.ts';
import type { InspectedBackup } from '../../facts/cluster/inspectedBackup.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import type { IntentActor } from '../../facts/intentActor.ts';
import type { MissingRights } from './missingRights.ts';
import type { RecoverySources, SavedSource } from './recoverySources.ts';
import type { TargetBackups, TargetListing } from './targetBackups.ts';

/** The inputs and the working state of one recovery plan. */

/** A guest as its backups on one storage show it. */
export interface StorageGuest extends GuestSeries {
  /** That of its newest backup. */
  readonly vmid: number;
  readonly kind: 'qemu' | 'lxc';
  /** Whether the target has this guest under that VMID. */
  readonly isOnTarget: boolean;
}

/** A guest that a recovery can select. */
export interface Candidate extends Pick<SavedGuest, 'vmid' | 'name' | 'node' | 'profile' | 'setup'> {
  readonly kind: 'qemu' | 'lxc';
  readonly copies: readonly BackupCopy[];
  readonly lastSeenMs: number;
  /** Its record, unless it has vanished from the source or is known only from a backup. */
  readonly listed?: GuestCoverage;
  /** `null` if it is known only from unreadable backups. */
  readonly identity: GuestIdentity | null;
  readonly formerVmids: readonly number[];
  /** Its backups on `from_storage`. */
  readonly series?: StorageGuest;
  /** Why it may not be lost at all. */
  readonly doubt?: RecoveryResult | undefined;
  /** Whether it was marked as not needed, or came back after an earlier loss and was gone before the latest one. */
  readonly isObsolete?: boolean;
}

/** A guest to recover. */
export interface LostGuest extends Candidate {
  /** It has a `key` if the plan has another guest with its VMID. */
  readonly choices: GuestChoices;
  /** Whether the choices ask for this guest in particular. */
  readonly isRequested: boolean;
}

export interface PlanContext {
  readonly choices: RecoveryChoices;
  readonly isDrill: boolean;
  readonly actor: IntentActor;
  readonly target: IntentCluster;
  readonly probe: ClusterProbe;
  readonly rights: MissingRights;
  readonly facts: ClusterFacts;
  /** The nodes that may receive guests. */
  readonly nodes: readonly string[];
  readonly sources: RecoverySources;
  readonly saved: SavedSource;
  /** What is lost with the source; `null` if its storages are not known. */
  readonly hardware: LostHardware | null;
  /** For each of `nodes`. */
  readonly orphans: readonly OrphanedVolumes[];
  readonly copies: CopyReader;
  /** By VMID. */
  readonly listings: ReadonlyMap<number, readonly TargetListing[]>;
  /** The storages whose backups are all in `listings`. Empty if any list may be incomplete. */
  readonly searchedStorages: ReadonlySet<string>;
  readonly backups: TargetBackups;
  /** The enabled backup jobs of the target. */
  readonly jobs: readonly BackupJobRecord[];
  /** The test results of both clusters. */
  readonly tests: readonly TestedBackup[];
  /** What earlier recoveries have restored from the source, newest first. */
  readonly earlier: readonly RecoveredGuest[];
}

/** Returns the node of the target on which a guest of the source is or will be. */
export type NodeLookup = (vmid: number) => string | undefined;

/** Where a guest goes. */
export interface Placement extends RestoreTarget {
  readonly bridges: Readonly<Record<string, string>>;
  readonly canFailOver: boolean;
}

/** A result about a guest, with the fields that only a recovery's reply has. */
export type RecoveryResult = CheckResult & Pick<RecoveryFinding, 'commands' | 'doubt'>;

/** Returns the warning about a guest that may not be lost. `doubt` says why in a few words. */
export function doubtResult(code: string, doubt: string, explanation: string): RecoveryResult {
  return {
    ...warning(code, explain(checkMessages.mayNotBeLost.finding({ doubt }), explanation), 'start'),
    doubt,
  };
}

/** How a guest whose disks are all shared gets to another node. */
export interface Move {
  readonly from: string;
  /** Set if its configuration has already been moved there. */
  readonly currentNode?: string;
  /** A text that identifies its configuration. */
  readonly mark: string;
  readonly storages: readonly string[];
  readonly needs: readonly StartNeed[];
  /** Whether `needs` includes its images, scripts and mappings, which are not saved. */
  readonly hasAllNeeds: boolean;
  /** Set if HA has frozen it: the state to request on its new node. */
  haState?: 'started' | 'stopped' | 'disabled';
}

/** The plan for one guest, which each stage of the planner adds to. */
export interface GuestDraft {
  readonly guest: LostGuest;
  readonly findings: RecoveryResult[];
  /** The steps that follow its start, with their labels. */
  readonly settings: { readonly label: string; readonly steps: readonly OperationStep[] }[];
  /** What the user still has to do after the run. */
  readonly followUps: string[];
  status: Exclude<PlannedGuest['status'], 'unknown'>;
  alternatives: readonly ListedBackup[];
  /** Whether the target has backups of another guest with its VMID. */
  hasForeignBackups: boolean;
  needsConfirmation: boolean;
  start: boolean;
  /** Replaces its start order, if it serves the storage of a guest that would start no later. */
  startOrder?: number;
  /** Whether its original is on a lost node, and may have Start at boot. */
  mayStartWithNode?: boolean;
  backup?: InspectedBackup;
  /** Its copy on the target, if that exists already. */
  existing?: FoundCopy & { readonly isRunning: boolean };
  /** Set if it needs no backup. */
  move?: Move;
  placement?: Placement;
}

export type InspectedDraft = GuestDraft & { readonly backup: InspectedBackup };
export type PlacedDraft = InspectedDraft & { readonly placement: Placement };

export type MovingDraft = GuestDraft & { readonly move: Move };
export type MovedDraft = MovingDraft & { readonly placement: Placement };

/** Whether a guest keeps its disks, and nothing has ruled it out so far. */
export function isMoving(draft: GuestDraft): draft is MovingDraft {
  return draft.move !== undefined && draft.status === 'ready';
}

export function isMoved(draft: GuestDraft): draft is MovedDraft {
  return isMoving(draft) && draft.placement !== undefined;
}

/** Whether a guest has a backup, and nothing has ruled it out so far. */
export function isViable(draft: GuestDraft): draft is InspectedDraft {
  return draft.backup !== undefined && (draft.status === 'ready' || draft.status === 'standby');
}

export function isPlaced(draft: GuestDraft): draft is PlacedDraft {
  return isViable(draft) && draft.placement !== undefined;
}

/** Adds findings to a guest's plan, which a blocking one ends. */
export function addFindings(draft: GuestDraft, ...findings: readonly RecoveryResult[]): void {
  draft.findings.push(...findings);
  if (firstBlocker(findings) !== null) draft.status = 'blocked';
}

/** Returns the warnings about data that the restored guest will lack. */
export function dataGapsOf({ findings }: GuestDraft): string[] {
  return findings.flatMap(({ code, message }) =>
    code === 'disks_not_in_backup' || code === 'bind_mounts_skipped' ? message : [],
  );
}

/** Returns the configured memory and the full disk size of the guest in a backup. */
export function sizeOf({ listEntry: { kind }, config }: InspectedBackup): {
  memoryBytes: number;
  diskBytes: number;
} {
  return {
    memoryBytes: guestSize(kind, config.values).memoryBytes,
    diskBytes: totalBytes(allocatedDisks(kind, config)),
  };
}

/** Returns the configured memory of a guest; `null` if it is not known. */
export function memoryOf({ backup, guest }: GuestDraft): number | null {
  return backup ? sizeOf(backup).memoryBytes : (guest.setup?.memoryBytes ?? null);
}

export function totalBytes(disks: readonly SavedDisk[]): number {
  return disks.reduce((sum, { sizeBytes }) => sum + (sizeBytes ?? 0), 0);
}

/** Returns a guest's place in the start order, and how long the next group waits after its start. */
export function startupOf({ guest, backup, startOrder }: GuestDraft): { order: number; delayMs: number } {
  const { head, pairs } = parsePropertyString(guest.profile?.startup ?? backup?.config.values.startup ?? '');
  return {
    order: startOrder ?? readNumber(pairs.get('order') ?? head) ?? Number.MAX_SAFE_INTEGER,
    delayMs: (readNumber(pairs.get('up')) ?? 0) * 1000,
  };
}
