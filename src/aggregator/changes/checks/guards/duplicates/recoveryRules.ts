import type { compareIdentities } from '../../../../../pve/guestIdentity.ts';
import { blocked, type CheckResult, note, warning } from '../../findings/checkResult.ts';
import { guardMessages as messages } from '../guardMessages.ts';
import type { Rules } from '../rules.ts';
import type { CopyState } from './copyReader.ts';

/** The rules for putting a backup in the place of a lost guest. */

interface BackupFacts {
  readonly volume: string;
  readonly match: ReturnType<typeof compareIdentities>;
  readonly isChosen: boolean;
  /** Whether the source knew it as a usable backup of this guest. */
  readonly isKnown: boolean;
  readonly isEmpty: boolean;
}

/** Two clusters can back up the same VMID in the same second, so the name of a backup proves nothing by itself. */
export const backupRules = {
  otherGuest: ({ match, isChosen, isKnown, volume }) =>
    (match === 'different' || (match === 'similar' && !isChosen && !isKnown)) &&
    blocked('unrelated_guest', messages.otherGuest({ volume })),
  noData: ({ isEmpty, isChosen, volume }) =>
    isEmpty && !isChosen && blocked('backup_empty', messages.noData({ volume })),
} satisfies Rules<BackupFacts, CheckResult>;

/** A guest that is or may be a copy of the lost one, and that the plan does not continue with. */
interface CopyFacts extends CopyState {
  readonly guest: string;
  /** Whether an earlier recovery has restored it. */
  readonly isOwn: boolean;
  readonly isOnTarget: boolean;
  readonly shouldUse: boolean | undefined;
  readonly wouldStart: boolean;
  readonly canRestore: boolean;
  readonly usesOtherCopy: boolean;
  readonly hasChosenBackup: boolean;
}

/** A note means that the guest is already recovered, and a warning that a person must confirm the copy as off. */
export const copyRules = {
  unreadable: ({ isUnread, isOwn, state, wouldStart }) =>
    isUnread &&
    wouldStart &&
    !(isOwn && state === 'running') &&
    blocked('copy_unknown', messages.lookalikeUnreadable(), 'start'),
  offline: ({ state }) => state === 'unknown' && warning('copy_unknown', messages.copyUnknown.finding()),
  // The caller may not be allowed to view a third cluster.
  inUse: ({ state, isOnTarget, shouldUse, canRestore, guest }) =>
    (state !== 'stopped' || (isOnTarget && shouldUse && !canRestore)) &&
    note(
      'copy_exists',
      isOnTarget ? messages.copyExists.finding({ guest }) : messages.copyElsewhere.finding(),
      'use_existing',
    ),
  stoppedOnTarget: ({ isOnTarget, shouldUse, usesOtherCopy, guest }) =>
    isOnTarget &&
    shouldUse === undefined &&
    !usesOtherCopy &&
    blocked('copy_exists', messages.stoppedCopy({ guest }), 'use_existing'),
  newerElsewhere: ({ isOwn, isOnTarget, usesOtherCopy, hasChosenBackup }) =>
    isOwn &&
    !isOnTarget &&
    !usesOtherCopy &&
    !hasChosenBackup &&
    blocked('copy_is_newer', messages.copyIsNewer(), 'backup'),
  startsAtBoot: ({ found }) =>
    found?.config.values.onboot === '1' && blocked('copy_starts_at_boot', messages.copyStartsAtBoot()),
} satisfies Rules<CopyFacts, CheckResult>;

interface SurvivorFacts {
  /** The node that has all of the guest's data, on shared storage or in a replica that is known to be newer. */
  readonly completeOn: string | undefined;
  /** The online nodes whose replica is not known to be older than the backup. */
  readonly replicaNodes: readonly string[];
  /** Names the guest's volumes on the target, and how to use them. */
  readonly volumeAdvice: string | undefined;
  readonly unreadStorage: string | undefined;
  moveTo(node: string): string;
}

/** Why a restore would abandon newer data. Choosing a backup turns the refusal into a warning. */
export const survivorRules = {
  completeData: ({ completeOn, moveTo }) =>
    completeOn && messages.disksSurvive({ command: moveTo(completeOn) }),
  replica: ({ replicaNodes, moveTo }) =>
    replicaNodes.map((node) => messages.replicaMayBeNewer({ node, command: moveTo(node) })).join(' '),
  volumes: ({ volumeAdvice }) => volumeAdvice,
  storageUnread: ({ unreadStorage: storage }) => storage && messages.storageUnread({ storage }),
} satisfies Rules<SurvivorFacts, string>;
