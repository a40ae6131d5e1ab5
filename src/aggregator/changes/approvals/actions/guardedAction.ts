import type {
  RequestAction,
  RequestTarget,
  TakenAlong,
} from '../../../../contract/intent/deletionRequest.ts';
import type { Outcome } from '../../../../contract/intent/outcome.ts';
import type { DeletionRecord } from '../../../store/deletionRepository.ts';
import type { IntentCluster } from '../../intentCluster.ts';
import { judgeOutcome } from '../../judgeOutcome.ts';
import type { LiveGuest } from '../guestSnapshot.ts';

/** Why something cannot be done to a guest as it is now: a reason for programs and a whole sentence. */
export interface Obstacle {
  readonly code: string;
  readonly message: string;
}

/** What is known about the end of a call besides the guest itself. */
export type Evidence =
  /** Its task ended with an error. */
  | { readonly kind: 'task_failed'; readonly message: string }
  /** Its task cannot be followed any more. */
  | { readonly kind: 'task_lost'; readonly message: string }
  /** The answer to the call was lost, and Proxmox has no task for it. */
  | { readonly kind: 'no_task'; readonly message: string };

/** A task that ended well. */
export interface GoodEnd {
  readonly warnings: number;
  /** Seconds since the call, at the moment it is read. */
  readonly sinceS: number;
  /** Seconds since the end of its task was seen. */
  readonly sinceEndS: number;
}

export interface ActionEnd {
  readonly outcome: Outcome;
  readonly message: string | null;
}

/**
 * Something dangerous that is done to a guest only after a second person agreed. Asking, deciding, the last look, sending once
 * and following the task are the same for all; what differs stands here.
 */
export interface GuardedAction {
  readonly name: RequestAction;
  /** What happens to the guest, as in "Nothing was destroyed." */
  readonly done: string;
  /** Permission to ask for it and to carry it out. */
  permission(kind: 'qemu' | 'lxc'): string;
  /** What Proxmox wants its token to have on the guest: one of these privileges. */
  readonly privileges: readonly string[];
  /** Types of its tasks in Proxmox. */
  readonly taskTypes: Readonly<Record<'qemu' | 'lxc', readonly string[]>>;
  /** Lock that Proxmox leaves on a guest when it stops halfway. */
  readonly lock: string;
  /** Whether the guest carries a mark in Proxmox while its request is open. */
  readonly isMarked: boolean;
  /** What it needs to know beside the guest, as Proxmox has it now. Rejects with `HttpFailure`. */
  findTarget(cluster: IntentCluster, wish: ActionWish): Promise<RequestTarget | null>;
  /** What stands against asking for it. */
  obstacleToAsk(record: ActionSubject, live: LiveGuest, cluster: IntentCluster): Promise<Obstacle | null>;
  /** What stands against doing it now. */
  obstacle(record: ActionSubject, live: LiveGuest, cluster: IntentCluster): Promise<Obstacle | null>;
  /** What it means beyond the guest itself, for who decides; `null` when that cannot be read. */
  consequences(record: ActionSubject, live: LiveGuest, cluster: IntentCluster): Promise<TakenAlong[] | null>;
  /** Orders it for a guest as it was a moment ago. Answers with the task's UPID; rejects with `HttpFailure`. */
  send(record: DeletionRecord, live: LiveGuest, cluster: IntentCluster): Promise<unknown>;
  /** What is true after a task that ended well; `null` while that is still to be seen. */
  endWell(record: DeletionRecord, end: GoodEnd, cluster: IntentCluster): Promise<ActionEnd | null>;
  /** What is true after anything else, from the guest as it is now; `null` for a guest that is gone. */
  judge(
    record: DeletionRecord,
    live: LiveGuest | null,
    evidence: Evidence,
    cluster: IntentCluster,
  ): ActionEnd | Promise<ActionEnd>;
}

/** What somebody asks for. */
export interface ActionWish {
  readonly vmid: number;
  readonly node: string;
  readonly kind: 'qemu' | 'lxc';
  /** Name of the snapshot that a rollback goes back to. */
  readonly snapshot?: string;
}

/** What a request is about, also before it is filed. */
export type ActionSubject = Pick<DeletionRecord, 'cluster' | 'vmid' | 'kind' | 'node' | 'target'>;

/** An end that nobody knows, with where to look. */
export function unknownEnd(record: DeletionRecord, done: string, why: string): ActionEnd {
  return {
    outcome: judgeOutcome('unclear', 'nothing'),
    message: `Whether guest ${record.vmid} of ${record.cluster} was ${done} is not known: ${why}. Look at the guest, its disks and its tasks on ${record.node} in Proxmox before you ask again.`,
  };
}
