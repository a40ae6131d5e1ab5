import type { Clock } from '../../../../base/clock.ts';
import { guestLabel, type NamedGuest } from '../../../../contract/guestName.ts';
import type { LatestBackup, RequestComparison } from '../../../../contract/intent/approvalRequest.ts';
import { reasonCodes } from '../../../../contract/intent/reasonCodes.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import type {
  ApprovalRequestRecord,
  ApprovalRequestStore,
} from '../../../store/repositories/approvalRequestRepository.ts';
import { pendingTag } from '../../execution/guestCalls/tags.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import { changeServiceMessages } from '../../facts/changeServiceMessages.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { VolumeUse } from '../../facts/cluster/volumeUse.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import { describeAction, type Predictors, readSideEffects } from './actionEffects.ts';
import type { ActionSubject, GuardedAction } from './actions/guardedAction.ts';
import { actionOf } from './actions/guardedActions.ts';
import { approvalRequestMessages } from './approvalRequestMessages.ts';
import type { GuestActivity } from './approvedState.ts';
import { ActivityReader, activityChanges } from './guestActivity.ts';
import { hasLostTag, replacementReason } from './guestReplacement.ts';
import { type LiveGuest, readLiveGuest, significantProperties, snapshotChanges } from './guestSnapshot.ts';
import { systemEntry } from './historyEntries.ts';
import { readLastBackup } from './readLastBackup.ts';
import { DisplayedVolumeFindings, readAffectedUse } from './volumeGuard.ts';

/** Reads the guests of approval requests from the live cluster. */

/** Returns the 502 error for a guest that cannot be read. */
export function guestUnreadable(
  cluster: IntentCluster,
  guest: NamedGuest,
  error: HttpFailure,
): ChangeRejectedError {
  return new ChangeRejectedError(
    502,
    'cluster_unreachable',
    approvalRequestMessages.guestUnreadable({
      guest: guestLabel(guest),
      cluster: cluster.key,
      error: error.message,
    }),
  );
}

function throwActivityUnreadable(record: ApprovalRequestRecord, error: unknown): never {
  if (!(error instanceof HttpFailure)) throw error;
  throw new ChangeRejectedError(
    502,
    'cluster_unreachable',
    approvalRequestMessages.activityUnreadable({
      guest: guestLabel(record),
      cluster: record.cluster,
      error: error.message,
    }),
  );
}

/**
 * Returns the newest backup that the other nodes can see. Returns `null` if they see none, because the guest's own
 * node may have one.
 */
async function findBackupElsewhere(
  record: ApprovalRequestRecord,
  probe: ClusterProbe,
): Promise<LatestBackup | null> {
  try {
    const backup = await readLastBackup(probe, record, record.snapshot.config);
    return backup.state === 'found' ? backup : null;
  } catch (error) {
    if (error instanceof HttpFailure) return null;
    throw error;
  }
}

/** Reads the current state of a request's guest and compares it with the recorded state. */
export class LiveGuests {
  readonly #store: ApprovalRequestStore;
  readonly #predictors: Predictors;
  readonly #clock: Clock;
  readonly #displayedVolumes: DisplayedVolumeFindings;

  constructor(store: ApprovalRequestStore, clock: Clock, predictors: Predictors) {
    this.#predictors = predictors;
    this.#store = store;
    this.#clock = clock;
    this.#displayedVolumes = new DisplayedVolumeFindings(clock);
  }

  /** Reads a guest; `null` when it no longer exists. Throws a 502 when the cluster does not respond. */
  async read(
    cluster: IntentCluster,
    { kind, vmid }: Pick<ApprovalRequestRecord, 'kind' | 'vmid'>,
  ): Promise<LiveGuest | null> {
    try {
      const live = await readLiveGuest(cluster.api, kind, vmid, this.#clock.now());
      return 'isDeleted' in live ? null : live;
    } catch (error) {
      if (!(error instanceof HttpFailure)) throw error;
      throw guestUnreadable(cluster, { kind, vmid }, error);
    }
  }

  /** Reads who else uses the volumes that an action destroys. Throws a `ChangeRejectedError` if the guest is unreadable. */
  volumeUse(action: GuardedAction, subject: ActionSubject, cluster: IntentCluster): Promise<VolumeUse> {
    return readAffectedUse(action, subject, cluster).catch((error: unknown) => {
      throw error instanceof HttpFailure ? guestUnreadable(cluster, subject, error) : error;
    });
  }

  /** Lists what an action does besides its purpose; see {@link readSideEffects}. */
  sideEffects(action: GuardedAction, subject: ActionSubject, live: LiveGuest, cluster: IntentCluster) {
    return readSideEffects(action, subject, live, cluster, this.#predictors);
  }

  /** Compares the guest with its state at the time of the request. */
  async compare(record: ApprovalRequestRecord, cluster: IntentCluster): Promise<RequestComparison> {
    const emptyDetails = {
      changes: [],
      isSignificant: null,
      status: null,
      node: null,
      ha: [],
      sideEffects: null,
      last_backup: null,
    };
    // Shared, so that an unreachable cluster is queried only once.
    const probe = new ClusterProbe(cluster.api);
    let live: Awaited<ReturnType<typeof readLiveGuest>>;
    try {
      live = await readLiveGuest(cluster.api, record.kind, record.vmid, this.#clock.now(), probe);
    } catch (error) {
      if (!(error instanceof HttpFailure)) throw error;
      return {
        liveState: 'unknown',
        message: guestUnreadable(cluster, record, error).detail,
        ...emptyDetails,
        last_backup: await findBackupElsewhere(record, probe),
      };
    }
    if ('isDeleted' in live)
      return {
        liveState: 'deleted',
        message: changeServiceMessages.guestNoLongerExists({
          guest: guestLabel(record),
          cluster: record.cluster,
        }),
        ...emptyDetails,
      };
    const changes = snapshotChanges(record.snapshot, live.snapshot);
    if (hasLostTag(record, live))
      changes.push({ key: 'tags', requestedValue: pendingTag, currentValue: null });
    const isSignificant = this.significantChanges(record, live).length > 0;
    const [volumes, effects, lastBackup] = await Promise.all([
      this.#displayedVolumes.read({ ...record, node: live.node }, cluster),
      this.sideEffects(actionOf(record), record, live, cluster),
      readLastBackup(probe, { ...record, node: live.node }, live.snapshot.config),
    ]);
    const described = describeAction(actionOf(record), record, live, { volumes, effects, lastBackup });
    const details = {
      changes,
      isSignificant,
      status: live.status,
      node: live.node,
      ha: live.snapshot.ha,
      sideEffects: described.sideEffects,
      ranked_findings: described.findings,
      last_backup: lastBackup,
    };
    const replacementText = replacementReason(record, live);
    if (replacementText !== null)
      return {
        liveState: 'replaced',
        message: `${replacementText} ${approvalRequestMessages.rejectRequest()}`,
        ...details,
      };
    try {
      const activity =
        record.state === 'approved' ? await this.activitySinceApproval(record, live, cluster) : [];
      if (activity.length > 0)
        return {
          ...details,
          liveState: 'changed',
          message: [...activity.map(({ text }) => text), approvalRequestMessages.reviewAndRecreate()].join(
            ' ',
          ),
          changes: [...activity.map(({ change }) => change), ...changes],
          isSignificant: true,
        };
    } catch (error) {
      if (!(error instanceof ChangeRejectedError)) throw error;
      return { ...details, liveState: 'unknown', message: error.detail };
    }
    return changes.length === 0
      ? { liveState: 'same', message: null, ...details }
      : {
          liveState: 'changed',
          message: (isSignificant
            ? approvalRequestMessages.significantDifferences
            : approvalRequestMessages.minorDifferences)({ keys: changes.map(({ key }) => key).join(', ') }),
          ...details,
        };
  }

  /** Reads the snapshots and starts that an approval covers. Throws a 502 when they cannot be read. */
  readActivity(
    record: ApprovalRequestRecord,
    live: LiveGuest,
    { api }: IntentCluster,
  ): Promise<GuestActivity> {
    return new ActivityReader(api, record, live, () => this.#clock.now())
      .readCurrent()
      .catch((error: unknown) => throwActivityUnreadable(record, error));
  }

  /** Lists the snapshots and starts since the approval. Throws a 502 when they cannot be read. */
  activitySinceApproval(record: ApprovalRequestRecord, live: LiveGuest, { api }: IntentCluster) {
    return new ActivityReader(api, record, live, () => this.#clock.now())
      .readNew()
      .then(activityChanges, (error: unknown) => throwActivityUnreadable(record, error));
  }

  /** Returns the names of the changed properties that invalidate the request. Of notes and tags, only its own tag counts. */
  significantChanges(record: ApprovalRequestRecord, live: LiveGuest): string[] {
    const requested = significantProperties(record.snapshot);
    const current = significantProperties(live.snapshot);
    return [...new Set([...requested.keys(), ...current.keys()])]
      .filter((part) => requested.get(part) !== current.get(part))
      .concat(hasLostTag(record, live) ? ['tags'] : [])
      .sort();
  }

  /** Returns the live guest of a request. Throws a 409 when it was deleted, replaced or moved. */
  async requireSameGuest(record: ApprovalRequestRecord, cluster: IntentCluster): Promise<LiveGuest> {
    const live = await this.read(cluster, record);
    const notPerformed = actionOf(record).notPerformedText;
    if (live === null)
      throw new ChangeRejectedError(
        409,
        reasonCodes.guestDeleted,
        [
          changeServiceMessages.guestNoLongerExists({ guest: guestLabel(record), cluster: cluster.key }),
          notPerformed,
          approvalRequestMessages.rejectRequest(),
        ].join(' '),
      );
    const replacementText = replacementReason(record, live);
    if (replacementText !== null)
      throw new ChangeRejectedError(
        409,
        'guest_replaced',
        [replacementText, notPerformed, approvalRequestMessages.rejectRequest()].join(' '),
      );
    if (live.node !== record.node) {
      const nowMs = this.#clock.now();
      await this.#store.change(
        record,
        { node: live.node, updated_at_ms: nowMs },
        systemEntry(approvalRequestMessages.guestMovedNote({ from: record.node, to: live.node })),
      );
      throw new ChangeRejectedError(
        409,
        'guest_moved',
        [
          approvalRequestMessages.guestMoved({
            guest: guestLabel(record),
            cluster: cluster.key,
            from: record.node,
            to: live.node,
          }),
          notPerformed,
          approvalRequestMessages.reviewAgain(),
        ].join(' '),
        { node: live.node },
      );
    }
    return live;
  }
}
