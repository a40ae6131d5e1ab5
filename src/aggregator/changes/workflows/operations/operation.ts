import type { Clock } from '../../../../base/clock.ts';
import type { ExplainedFinding } from '../../../../contract/operate/findingCatalog.ts';
import type { OperationName } from '../../../../contract/operate/operations.ts';
import type { OptionChoices } from '../../../../contract/operate/optionChoices.ts';
import type { GuestAddress } from '../../../../pve/api/paths.ts';
import type { AnyRequestRecord } from '../../../store/repositories/approvalRequestRepository.ts';
import type { IntentStore } from '../../../store/repositories/intentStore.ts';
import type { RunItemRecord } from '../../../store/repositories/runRepository.ts';
import type { ChangeResult } from '../../execution/changeResult.ts';
import type { SentRecord } from '../../execution/runs/sentRecord.ts';
import type { OperationFailure } from '../../execution/tasks/haTasks.ts';
import type { TaskContext } from '../../execution/tasks/taskJob.ts';
import type { TaskRunner } from '../../execution/tasks/taskRunner.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import type { ReadIntentSettings } from '../../facts/intentSettings.ts';
import type { OperationCall } from './sendOperationCall.ts';
import type { Subject, SubjectKind } from './subject.ts';

/** The interface that every executable operation implements. */

/** Why an operation is not possible now, as a code and a sentence. */
export interface StepBlocker {
  readonly code: string;
  readonly message: string;
  /** Further options with which the operation passes its guards. */
  readonly retryOptions?: Readonly<Record<string, string>>;
}

/** The inputs, other than the subject, for listing the choices of an option. */
export interface ChoiceContext {
  readonly api: ClusterApi;
  /** Options that were chosen before this one. */
  readonly chosen: Readonly<Record<string, string>>;
  readonly nowMs: number;
}

/** The details of an operation after its call was sent. */
export interface SentOperation {
  /** Seconds since the call was sent, recomputed on each access. */
  readonly elapsedSeconds: number;
  /** The run state of the guest before the call; `null` if it is not known. */
  readonly statusBefore: string | null;
  /** The VMID that was reserved for the call, if any. */
  readonly newVmid: number | null;
  /** True if Proxmox reported success for this call. False if its task had to be looked up afterward. */
  readonly isConfirmed: boolean;
}

/** The services available for building a call. */
export interface CallContext {
  readonly api: ClusterApi;
  /** Identifies the step among all runs, and stays the same after a restart. */
  readonly stepId: string;
  /** Whether the step must not wait long for a guest. */
  readonly isUrgent?: boolean | undefined;
  /** Reserves a free VMID until the step ends. */
  reserveVmid(requested?: number): Promise<number>;
  /** Stores what was decided for the call, where other steps and a recovery can read it. */
  saveChoice(choice: Pick<SentRecord, 'claimedMacs' | 'remark' | 'replicationJob'>): Promise<void>;
}

/** The services available for the further calls of a step. */
export interface FollowUpContext extends TaskContext {
  readonly clock: Clock;
  readonly taskRunner: TaskRunner;
  readonly store: IntentStore;
  readonly settings: ReadIntentSettings;
  /** The step as it was last stored. */
  readonly item: RunItemRecord;
  readonly stepId: string;
  /** Checks another operation as for a step of the same user, and returns why it is refused. */
  findRefusal(name: OperationName, options?: object): Promise<StepBlocker | null>;
  /** `null` after a restart, when the step may only clean up, or put back what it has removed. */
  readonly live: {
    /** Stores a progress message. Rejects if another process has taken over the run. */
    report(message: string): Promise<void>;
    /** Stores how far the step's guest has come. */
    record(
      patch: Pick<
        SentRecord,
        'upAtMs' | 'nextStartMs' | 'isChecked' | 'copyContents' | 'copyFingerprint' | 'recreatedAtMs'
      >,
    ): Promise<void>;
    /** Lets the run's next step begin, and returns all of its steps. Throws if the run is interrupted. */
    releaseWorker(): readonly RunItemRecord[];
    /** Requests the deletion of a test copy in the user's name, and returns its ID. Rejects with `ChangeRejectedError`. */
    requestDeletion(guest: GuestAddress, reason: string): Promise<number>;
    /** Approves and executes that request in the user's name. Rejects with `ChangeRejectedError`. */
    finishDeletion(
      id: number,
      guest: GuestAddress,
    ): Promise<Pick<AnyRequestRecord, 'state' | 'error' | 'warning'>>;
  } | null;
}

/** Identifies the tasks that report the progress of an accepted operation. */
export interface Progress {
  /** Types of the tasks that do the work, whether the call or HA starts them. */
  readonly taskTypes: readonly string[];
}

/**
 * The operation-specific logic that the task runner needs to send and verify a call. Methods reject with
 * `HttpFailure`.
 */
export interface Operation<Target extends Subject, Options> {
  readonly subjectKind: SubjectKind<Target>;
  /** Returns a permission that the caller needs in addition to the declared one. */
  extraPermission?(subject: Pick<Target, 'kind'>): string;
  /** Returns the type of the guest that the operation creates as its subject; `null` if it is unknown. */
  newGuestKind?(options: Options): 'qemu' | 'lxc' | null;
  /** The message for success: "Started." */
  successMessage(options: Options): string;
  /** The message when there was nothing to do. Default: the subject's state. */
  noOpMessage?(options: Options): string;
  /** Types of the tasks that the call starts; none if Proxmox does the work before it replies. */
  readonly taskTypes: readonly string[];
  /** Returns the ID of those tasks. Required if the subject is not a guest. */
  taskId?(options: Options): string;
  /** Whether the subject is in the intended state. `sent` is `null` before the call. */
  isInDesiredState(
    subject: Target,
    options: Options,
    api: ClusterApi,
    sent: SentOperation | null,
  ): boolean | Promise<boolean>;
  /**
   * Returns what prevents the operation, apart from the shared preconditions; `null` if nothing does.
   *
   * @param users the Proxmox users and tokens that may send the call
   */
  blocker(
    subject: Target,
    options: Options,
    api: ClusterApi,
    users?: readonly string[],
  ): StepBlocker | null | Promise<StepBlocker | null>;
  /** Returns what a user should know before confirming the operation, apart from its entry in `mainEffects.ts`. All steps of a check share `probe`. */
  findings?(
    subject: Target,
    api: ClusterApi,
    options: Options | undefined,
    probe: ClusterProbe,
  ): Promise<ExplainedFinding[]>;
  /** Returns the findings that are risks of this operation, beyond those of its effects. Unlike `findings`, they are read before every call. */
  risks?(
    subject: Target,
    options: Options,
    probe: ClusterProbe,
  ): ExplainedFinding[] | Promise<ExplainedFinding[]>;
  /** Returns options with which the operation deletes nothing. They apply if a deletion could not be checked. */
  withoutDeletion?(options: Options): Options;
  /** Returns the options without their secrets, for the store and the journal. Default: all options. */
  redactOptions?(options: Options): Options;
  /** Builds the call. */
  call(subject: Target, options: Options, context: CallContext): OperationCall | Promise<OperationCall>;
  /**
   * Continues with further calls once the result of the call is known, and returns the result of the whole step. It also
   * runs after a restart. It must not reject with `HttpFailure`.
   */
  followUp?(result: ChangeResult, options: Options, context: FollowUpContext): Promise<ChangeResult>;
  /** Returns all commands with which `root` makes the change, given that of the call. Without it, a `followUp` means that there are none. */
  rootCommands?(
    own: string | null,
    subject: Target,
    options: Options,
    api: ClusterApi,
    call: OperationCall,
  ): Promise<(string | null)[]>;
  /** Picks the operation's task among the candidates after a lost response. Default: the only candidate. */
  identify?(
    upids: readonly string[],
    subject: Target,
    options: Options,
    api: ClusterApi,
    sent: SentOperation,
  ): Promise<string | null>;
  /**
   * Whether Proxmox has stored the request, for calls that store it before they reply. `false` proves that a call with a lost
   * reply was not accepted. `null`: this can no longer be determined.
   */
  isRecorded?(subject: Target, options: Options, sent: SentOperation): boolean | null;
  /** Whether HA, or another task, is still working toward the intended state; `null` if not. */
  progress?(subject: Target, api: ClusterApi): Progress | null | Promise<Progress | null>;
  /**
   * Whether another operation has aborted this one's task and will reach the same state, as a stop does to a shutdown.
   */
  isOverruled?(subject: Target, api: ClusterApi): Promise<boolean>;
  /** Whether the intended state is stable yet. `first` is the subject as it was when that state was first seen. */
  isSettled?(subject: Target, first: Target, options: Options): boolean;
  /** Returns why the intended state can no longer be reached, or `null` if it still can. */
  findFailure?(
    subject: Target,
    options: Options,
    api: ClusterApi,
    sent: SentOperation,
  ): OperationFailure | null | Promise<OperationFailure | null>;
  /** Returns what went wrong on the way to the intended state, although Proxmox reports success; `null` if nothing did. */
  findWarning?(subject: Target, api: ClusterApi, sent: SentOperation): Promise<string | null>;
  /** Returns the error for a guest that must run again after the task, or `null` if it need not. The task does not report that. */
  restartFailure?(options: Options, sent: SentOperation): string | null;
  /** Returns recovery advice for a subject that a failure left partly changed; `null` if it is unchanged. */
  recoveryHint?(subject: Target, options: Options, sent: SentOperation): string | null;
  /** Whether the intended state is that the subject no longer exists. */
  readonly succeedsIfDeleted?: boolean;
  /** Whether the operation leaves no state to check, so that only the result of its task counts. */
  readonly isVerifiedByTask?: boolean;
  /** Whether a second, identical call has no further effect. Such a step is sent again if a restart left no trace of it. */
  readonly isIdempotent?: boolean;
  /** For a call that can get lost on its way to the subject: the interval at which it is checked and sent again. */
  readonly repeatAfterMs?: number;
  /**
   * Names a list in Proxmox that has no digest, and that the call replaces in part. Such steps run one at a time in each
   * cluster, across all aggregators on the store. Their call is built again at the last moment.
   */
  readonly sharedList?: string;
  /** Whether its task can be stopped without harm. */
  readonly isCancellable?: boolean;
  /** Describes the possible leftovers of a canceled task, as a whole sentence. */
  readonly cancelHint?: string;
  /** Lists the possible values of options that are chosen from a list. */
  readonly choices?: Readonly<
    Record<string, (subject: Target, context: ChoiceContext) => Promise<OptionChoices>>
  >;
  /** Checks the result this many times less often, for work that takes minutes and has no task. */
  readonly pollFactor?: number;
  /** How long it may take after Proxmox accepted it. Default: the task runner's timeout. */
  readonly timeoutMs?: number;
}
