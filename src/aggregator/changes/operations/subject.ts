import type { Permission } from '../../../contract/intent/permissions.ts';
import type { OperationConditions } from '../../../contract/operate/preconditions.ts';
import type { ClusterApi } from '../intentCluster.ts';

/** What a step is done to, as it is at this moment. */
export interface Subject {
  readonly kind: 'qemu' | 'lxc' | null;
  readonly vmid: number | null;
  readonly node: string | null;
  readonly name: string | null;
  /** How it is, as one or two words: "running". */
  readonly state: string;
  /** The run state of a guest, if its node was asked for it. */
  readonly status?: string | null;
  /** The same as a sentence: "It is running on pve1." */
  readonly standing: string;
  /** Its name in the journal: "qemu/105". */
  readonly target: string;
}

/** How a step names what it is done to. */
export interface SubjectName {
  readonly vmid: number | null;
  readonly node: string | null;
  /** Of what has no number. */
  readonly name: string | null;
}

/** A kind of thing that verbs are for. */
export interface SubjectKind<Of extends Subject> {
  /** What a key must permit. */
  readonly permission: Permission;
  /** "guest 105"; `null` when the step does not name one. */
  label(name: SubjectName): string | null;
  /**
   * Reads it now; `null` when it is gone. Rejects with `HttpFailure` when it cannot be read, and with `NodeOffline` when that
   * would take a node that `isOffline`.
   */
  read(
    api: ClusterApi,
    name: SubjectName,
    isOffline?: (node: string) => Promise<boolean>,
  ): Promise<Of | null>;
  /** Reads what the shared preconditions need to know about it. Rejects with `HttpFailure`. */
  conditions?(subject: Of, api: ClusterApi): Promise<Omit<OperationConditions, 'isQuorate'>>;
}
