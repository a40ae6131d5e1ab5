import type { HttpFailure } from '../../../../http/httpFailure.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import type { SentCall } from './findTask.ts';
import type { TaskResult } from './followTask.ts';
import type { TaskQuery } from './listTasks.ts';

/** Defines `TaskJob`, the interface through which the task runner sends a change and verifies its result. */

/** The state of a call after it was sent. */
export type Dispatch =
  /** `upid` is `null` for a call that starts no task. `isAdopted`: the task was found by a search. */
  | { readonly state: 'accepted'; readonly upid: string | null; readonly isAdopted: boolean }
  /** `isUnconfirmed`: the node's task list could not confirm that no task was started. */
  | { readonly state: 'refused'; readonly failure: HttpFailure; readonly isUnconfirmed?: boolean }
  /** The reply was lost (`lost`), or the aggregator stopped around the time of the call (`interrupted`). */
  | { readonly state: 'lost' | 'interrupted'; readonly reason: string; readonly sent: SentCall };

/** The final result of a call according to Proxmox. The job compares this with the actual state. */
export type CallResult =
  | (TaskResult & {
      readonly isAdopted?: boolean;
      /** Whether the result is unknown because no task has appeared so far. */
      readonly isTaskMissing?: boolean;
      /** Whether we asked Proxmox to stop the task. */
      readonly isCancelled?: boolean;
    })
  | { readonly state: 'refused'; readonly message: string; readonly failure: HttpFailure }
  /** The call was not confirmed, and Proxmox has no task for it. */
  | { readonly state: 'no_task'; readonly message: string };

/**
 * A verification without a result yet. `pending`: check again. `progressing`: check again and restart the timeout.
 * `retry`: search for the task, or follow it, again.
 */
export type PendingVerification = 'pending' | 'progressing' | 'retry';

/** How long the verification has been waiting. */
export interface WaitState {
  /** The time since the call's result was known, or since the last progress. */
  readonly elapsedMs: number;
  readonly hasTimedOut: boolean;
}

/** One write call to Proxmox, and how to verify its effect. */
export interface TaskJob<Result extends object> {
  /** The task that the call starts; `null` if Proxmox finishes the work before it replies. */
  readonly task: TaskQuery | null;
  /** Picks the call's own task among the candidates. Default: the only candidate. Rejects with `HttpFailure`. */
  identify?(upids: readonly string[]): Promise<string | null>;
  /** Whether the effect is already visible, which ends the search for a lost task. Rejects with `HttpFailure`. */
  isEffectVisible?(): Promise<boolean>;
  /** Asks Proxmox to stop the task. Only for tasks that can be stopped without harm. */
  stopTask?(upid: string): Promise<unknown>;
  /** Compares the call's result with the actual state. It is called again after an `HttpFailure`, until the timeout. */
  verify(call: CallResult, waitState: WaitState): Promise<Result | PendingVerification>;
  /** The result when the state could not be read until the timeout. */
  unverifiedResult(call: CallResult, reason: string): Result | PendingVerification;
  /** How long Proxmox may be unreachable, and how long the effect may lag behind the task. Default: that of the runner. */
  readonly timeoutMs?: number | undefined;
  /** The pause between two verifications, in poll intervals. Default: 1. */
  readonly pollFactor?: number | undefined;
  /** How long to look for the task of an unconfirmed call. Default: a few polls if `lost`, `maxStartDelayMs` if `interrupted`. */
  readonly taskSearchTimeoutMs?: number | undefined;
}

/** The cluster of a job, and the callbacks that record its progress. */
export interface TaskContext {
  readonly cluster: IntentCluster;
  /** Whether this process is shutting down. The runner then rejects with `RunInterruptedError`, and the task continues in Proxmox. */
  readonly isStopped: () => boolean;
  /** Whether a user canceled the run. */
  readonly isCancelled?: () => Promise<boolean>;
  /** Records the call right before it is sent. Rejecting prevents the call. */
  readonly onSending?: (sent: SentCall) => Promise<void>;
  /** Records the task as soon as it is known, and its progress afterward. */
  readonly onTask: (upid: string, progress: number | null) => Promise<void>;
  /** Reports until when the runner will look for the task of an unconfirmed call, and `null` once the search has ended. */
  readonly onSearch?: (untilMs: number | null) => Promise<void>;
  /** Called before each wait, for example to renew a lease. */
  readonly onPoll?: () => Promise<void>;
}

/**
 * Maximum delay between a call and the start of its task. Proxmox keeps serving reads while its write workers are
 * blocked by a hung storage, and it executes a queued call even after the caller has disconnected.
 */
export const maxStartDelayMs = 10 * 60_000;
