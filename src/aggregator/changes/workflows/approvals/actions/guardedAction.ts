import type { Clock } from '../../../../../base/clock.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import type {
  RequestAction,
  RequestTarget,
  SideEffect,
} from '../../../../../contract/intent/approvalRequest.ts';
import type { Outcome } from '../../../../../contract/intent/outcome.ts';
import type { Finding } from '../../../../../contract/operate/finding.ts';
import type { ExplainedFinding } from '../../../../../contract/operate/findingCatalog.ts';
import type { ApprovalRequestRecord } from '../../../../store/repositories/approvalRequestRepository.ts';
import type { Proposal } from '../../../checks/consequences/proposal.ts';
import { type CheckResult, findingsIn } from '../../../checks/findings/checkResult.ts';
import { deriveOutcome } from '../../../execution/changeResult.ts';
import type { TaskJob } from '../../../execution/tasks/taskJob.ts';
import type { VolumeFilter } from '../../../facts/cluster/volumeUse.ts';
import type { IntentCluster } from '../../../facts/clusterAccess.ts';
import type { LiveGuest } from '../guestSnapshot.ts';
import { approvedActionMessages } from './approvedActionMessages.ts';

/** The interface of actions that require approval by a second person. */

/** Why an action is not possible for a guest now, as a code and a sentence. */
export interface ApprovalBlocker {
  readonly code: string;
  readonly message: string;
}

/** A finding or a refusal, with the subject and the ID under which released replies list its message. */
export type ActionEffect = SideEffect & {
  /** Absent for a refusal, and if `mainEffects` says the same. */
  readonly finding?: Finding | undefined;
};

/** Lists a finding as an effect. */
export function toEffect(
  subject: SideEffect['subject'],
  id: string | null,
  finding: ExplainedFinding,
): ActionEffect {
  return { subject, id, message: finding.explanation, finding };
}

/** Lists the result of a check as an effect on the guest's state. */
export function toStateEffect(result: CheckResult): ActionEffect {
  return { subject: 'state', id: result.code, message: result.message, finding: findingsIn([result])[0] };
}

/** What is known about a failed call before the guest is inspected. */
export type FailureEvidence =
  /** The task failed. */
  | { readonly kind: 'task_failed'; readonly message: string }
  /** The task can no longer be followed. */
  | { readonly kind: 'task_lost'; readonly message: string }
  /** The response was lost, and Proxmox has no task for the call. */
  | { readonly kind: 'no_task'; readonly message: string };

/** Details of a task that succeeded. */
export interface TaskSuccess {
  readonly warnings: number;
  /** Seconds since the call was sent, recomputed on each access. */
  readonly elapsedSeconds: number;
  /** Seconds since the task was seen to have finished. */
  readonly sinceFinishedSeconds: number;
}

export interface ActionResult {
  readonly outcome: Outcome;
  readonly message: string | null;
  /** Whether the message is a warning even if the outcome is `done`. */
  readonly isWarning?: boolean;
}

/**
 * An irreversible action that requires approval. Requesting, approving, the final check, sending and following the
 * task are the same for all actions; this interface holds the differences.
 */
export interface GuardedAction {
  readonly name: RequestAction;
  /** The action as a noun, such as "deletion". */
  readonly label: string;
  /** The sentence that reports that the action did not take place. */
  readonly notPerformedText: string;
  /** Returns the permission needed to request and execute the action. */
  permission(kind: 'qemu' | 'lxc'): string;
  /** The API token needs one of these privileges on the guest. Empty if the action checks its own. */
  readonly privileges: readonly string[];
  /** Types of the Proxmox tasks that perform the action. Without a task, `successResult` alone decides the result. */
  readonly taskTypes: Readonly<Record<'qemu' | 'lxc', readonly string[]>> | null;
  /** The lock that Proxmox leaves on a guest when the action is interrupted. */
  readonly lock?: string;
  /** Whether the guest is tagged in Proxmox while the request is open. */
  readonly shouldTagGuest: boolean;
  /** Reads the snapshot, backup or replicas that the action targets, if it has one. Rejects with `HttpFailure` or `ChangeRejectedError`. */
  findTarget(cluster: IntentCluster, request: ActionRequest, live: LiveGuest): Promise<RequestTarget | null>;
  /** Selects the volumes whose data the action destroys. Rejects with `HttpFailure`. */
  affectedVolumes(record: ActionSubject, cluster: IntentCluster): VolumeFilter | Promise<VolumeFilter>;
  /** Returns what prevents requesting the action. */
  requestBlocker(
    record: ActionSubject,
    live: LiveGuest,
    cluster: IntentCluster,
  ): Promise<ApprovalBlocker | null>;
  /** Returns what prevents executing the action now. */
  blocker(record: ActionSubject, live: LiveGuest, cluster: IntentCluster): Promise<ApprovalBlocker | null>;
  /** Returns what the action is meant to destroy, with the worst first. It reads nothing, so a preview always has it. */
  mainEffects(record: ActionSubject, live: LiveGuest): Finding[];
  /** Returns the findings among which are its own risks. Rejects with `HttpFailure`, so that no approval skips them. */
  readRisks?(record: ActionSubject, live: LiveGuest, cluster: IntentCluster): Promise<Finding[]>;
  /** Returns the effects on the guest, and the change to preview for the cluster; `null` when they cannot be read. */
  predict(
    record: ActionSubject,
    live: LiveGuest,
    cluster: IntentCluster,
  ): Promise<{ readonly effects: ActionEffect[]; readonly proposal: Proposal } | null>;
  /** Sends the call and returns the task's UPID. Rejects with `HttpFailure`. */
  send(record: ApprovalRequestRecord, live: LiveGuest, cluster: IntentCluster): Promise<unknown>;
  /** Returns the result after a successful task; `null` while it is not yet known. */
  successResult(
    record: ApprovalRequestRecord,
    result: TaskSuccess,
    cluster: IntentCluster,
  ): Promise<ActionResult | null>;
  /**
   * Derives the result of an unsuccessful call from the guest's current state. `live` is `null` if the guest no
   * longer exists.
   */
  failureResult(
    record: ApprovalRequestRecord,
    live: LiveGuest | null,
    evidence: FailureEvidence,
    cluster: IntentCluster,
  ): ActionResult | Promise<ActionResult>;
  /** Returns whether {@link followUp} may still send its calls after a restart. Default: no. */
  canResume?(record: ApprovalRequestRecord, cluster: IntentCluster, nowMs: number): Promise<boolean>;
  /** Sends the calls that follow a successful first one, and returns the result of all of them. */
  followUp?(
    record: ApprovalRequestRecord,
    result: ActionResult,
    context: FollowUpContext,
  ): Promise<ActionResult>;
}

export interface FollowUpContext {
  readonly cluster: IntentCluster;
  readonly clock: Clock;
  /** Sends a call and verifies it. Rejects with `ChangeRejectedError` if the action cannot resume, or the approval no longer holds. */
  run<Result extends object>(job: TaskJob<Result>, call: () => Promise<unknown>): Promise<Result>;
}

/** The target of a new request. */
export interface ActionRequest {
  readonly vmid: number;
  readonly node: string;
  readonly kind: 'qemu' | 'lxc';
  /** Name of the snapshot that a rollback restores. */
  readonly snapshot?: string;
  /** Volume ID of the backup that overwrites the guest. */
  readonly backup?: string;
  /** Storage for the restored disks. */
  readonly storage?: string;
  /** The node of the replica to delete. */
  readonly target?: string;
  /** Whether a deletion leaves the guest's replicas. */
  readonly keepsReplicas?: boolean;
}

/** The fields that identify the guest and target of a request. They are known before the request is stored. */
export type ActionSubject = Pick<ApprovalRequestRecord, 'cluster' | 'vmid' | 'kind' | 'node' | 'target'>;

/** Returns an unknown result whose message says where to check. `reason` is a clause, and `detail` a whole sentence. */
export function unknownResult(
  record: ApprovalRequestRecord,
  { label }: Pick<GuardedAction, 'label'>,
  reason: string,
  detail?: string,
): ActionResult {
  const { cluster, node } = record;
  return {
    outcome: deriveOutcome('unknown', 'noReply'),
    message: [
      approvedActionMessages.resultUnknown({ action: label, guest: guestLabel(record), cluster, reason }),
      ...(detail === undefined ? [] : [detail]),
      approvedActionMessages.checkBeforeRetry({ node }),
    ].join(' '),
  };
}
