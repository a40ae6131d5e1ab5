import type { OperationConditions } from '../../../../contract/operate/preconditions.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';

/** Types for the subject of an operation: the guest, node or HA object that it acts on. */

/** The guest, node or HA object that an operation acts on, with its current state. */
export interface Subject {
  readonly kind: 'qemu' | 'lxc' | null;
  readonly vmid: number | null;
  readonly node: string | null;
  readonly name: string | null;
  /** The state in a word or two, such as "running". */
  readonly state: string;
  /** The run state of a guest, if it was read from the guest's node. */
  readonly status?: string | null;
  /** The state as a sentence, for result messages. */
  readonly statusText: string;
  /** The target in the audit log, such as "qemu/105". */
  readonly target: string;
}

/** The fields by which a step identifies its subject. */
export interface SubjectRef {
  readonly vmid: number | null;
  readonly node: string | null;
  /** The name of an HA group or rule. */
  readonly name: string | null;
  /** The type of a guest that does not exist yet. */
  readonly kind?: 'qemu' | 'lxc' | null;
}

/** A type of subject, such as guests or nodes. */
export interface SubjectKind<Target extends Subject> {
  /** Returns a label such as "guest 105"; `null` when the step identifies no subject. */
  label(ref: SubjectRef): string | null;
  /**
   * Reads the subject; `null` when it does not exist. Rejects with `HttpFailure` when it cannot be read, and with
   * `NodeOfflineError` when it is on a node that `isOffline` reports as offline.
   */
  read(
    api: ClusterApi,
    ref: SubjectRef,
    isOffline?: (node: string) => Promise<boolean>,
  ): Promise<Target | null>;
  /**
   * Reads the state that the preconditions of all operations check, such as a guest's lock. Rejects with `HttpFailure`.
   */
  conditions?(subject: Target, api: ClusterApi): Promise<Omit<OperationConditions, 'isQuorate'>>;
}
