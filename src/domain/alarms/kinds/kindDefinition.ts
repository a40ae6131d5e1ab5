import type { AlarmSeverity } from '../../../contract/model/alarms/alarmSeverity.ts';
import type { Cluster, SectionName } from '../../../contract/model/cluster.ts';
import type { AlarmSource } from '../alarmSource.ts';

/** The parts of the definition of an alarm kind. */

/** Kinds of notifications. Each has its own setting. `margin` is for a cluster without spare votes. */
export const notificationKinds = [
  'quorum',
  'margin',
  'quorumDevice',
  'node',
  'resource',
  'manager',
  'capacity',
  'backup',
  'disarmed',
  'connectivity',
  'approval',
  'startup',
] as const;
export type NotificationKind = (typeof notificationKinds)[number];

/** The setting that enables a notification, and the delay before it is shown. */
export interface NotificationRule {
  readonly kind: NotificationKind;
  /** How long the condition must last first. */
  readonly settleMs: number;
}

/** The data used to decide whether a rule could have raised an alarm. */
export interface InputContext {
  readonly source: AlarmSource;
  readonly clusterId: string;
  readonly cluster: Cluster;
  /** Whether the failure tolerance or the HA findings still have to be computed from the current records. */
  readonly isPredictionPending: boolean;
  readonly nowMs: number;
}

/** The data that the rule for a kind of alarm reads. Without it, the absence of the alarm proves nothing. */
export interface AlarmInputs {
  readonly sections: readonly SectionName[];
  /** Whether the rule also runs while the cluster has no quorum. */
  readonly worksWithoutQuorum?: boolean;
  /** Whether the rule also reports on offline nodes, and on the guests and storages of such nodes. */
  readonly coversOfflineNodes?: boolean;
  /** Returns whether the rule's other inputs are known. */
  readonly isKnown?: (
    context: InputContext,
    recordId: string | null,
    topic?: string,
    vmids?: readonly number[],
  ) => boolean;
}

/** The topic of a kind. It selects the tab that shows its alarms, and its section in the reference. */
export type AlarmArea =
  | 'ha'
  | 'nodes'
  | 'guests'
  | 'storage'
  | 'ceph'
  | 'replication'
  | 'backups'
  | 'monitoring';

/** How an alarm relates to the loss of a node or of quorum. An outage and its effects cause only one message. */
export type OutageRole =
  | 'clusterOutage'
  | 'nodeOutage'
  /** Precedes or follows the outage of its node. */
  | 'nodeSymptom'
  /** Belongs to an outage that has taken the same guests down. */
  | 'guestOutage'
  /** An outage causes it briefly. It is sent if it outlasts the failover. */
  | 'transientEffect'
  /** An outage causes it elsewhere in the cluster for as long as the outage lasts. */
  | 'sideEffect'
  /** Always sent. */
  | 'independent';

/** What pickers and the reference show for a kind. */
export interface KindDescription {
  readonly name: string;
  /** The condition, in whole sentences. Backticks mark code. */
  readonly description: string;
  readonly severities: readonly AlarmSeverity[];
}

/** How the problem of a kind of alarm is fixed. The alarm scenarios check it. */
export interface RemedyDeclaration {
  /** `operation`: Proxbox makes the change. `command`: `root` runs a command. `step`: the fix is outside the software. */
  readonly type: 'operation' | 'command' | 'step';
  /** The fix, in whole sentences. */
  readonly description: string;
  /** A command that shows the cause on the alarm's node. It is offered unless the rule has a more specific one. */
  readonly diagnosis?: string;
}

const declare =
  (type: RemedyDeclaration['type']) =>
  (description: string, diagnosis?: string): RemedyDeclaration => ({
    type,
    description,
    ...(diagnosis && { diagnosis }),
  });

/** Declares the remedy of a kind. */
export const remedy = { operation: declare('operation'), command: declare('command'), step: declare('step') };

/** The description of a kind that is listed as a problem. */
export interface ProblemDescription extends KindDescription {
  readonly remedy: RemedyDeclaration;
}

/** The properties of an alarm kind. All flags default to `false`. */
export interface AlarmKindDefinition extends ProblemDescription {
  /** A label of at most 18 characters for tree rows, which may use the alarm's parameters. Default: the name. */
  readonly shortLabel?: string;
  readonly area: AlarmArea;
  /** Sorts alarms of the same severity and impact, lowest first. */
  readonly order: number;
  readonly outageRole: OutageRole;
  readonly inputs: AlarmInputs;
  /** The kinds that replace it when its fault gets worse. Channels get no all-clear while one of them names its guests. */
  readonly worsensInto?: readonly string[];
  /**
   * The kinds that report the harm that it warns of. If one of them has been raised for its guests when it ends,
   * channels get that harm instead of an all-clear. A lost guest is a harm for every kind.
   */
  readonly harms?: readonly string[];
  /** The alarm reports data that its end does not bring back. */
  readonly reportsLostData?: boolean;
  /** Each further loss resets the alarm's start time, and is sent to the channels. */
  readonly startsWithEachLoss?: boolean;
  /** The alarm's guests no longer have their VMIDs, which other guests may have now. */
  readonly namesFormerGuests?: boolean;
  /** The kind that its guests have during a repair by hand. That causes no new message while this incident is open. */
  readonly duringRepair?: string;
  /** The alarm has no impact yet, and matters only if something else fails. */
  readonly isRisk?: boolean;
  /**
   * The alarm describes the cluster's configuration, not an event. It is listed, but never shown in a row or the
   * status bar.
   */
  readonly isPersistent?: boolean;
  /**
   * The alarm has the severity `info`, unless it escalates. It needs no action, and changes its cluster's status color
   * only if `hasGuestsDown` is set.
   */
  readonly isInformational?: boolean;
  /**
   * The alarm starts as a warning. When it turns critical, it becomes a new alarm that an earlier acknowledgment
   * does not cover.
   */
  readonly escalates?: boolean;
  /** The alarm reports an event that is over. The status bar only counts it. */
  readonly isPastEvent?: boolean;
  /** Proxmox reports no start time, so the time it was first seen is shown. */
  readonly usesFirstSeenTime?: boolean;
  /** The alarm turns the status bar yellow even if it is only a warning. */
  readonly isUrgentWarning?: boolean;
  /** The alarm's guests are frozen, unmonitored or about to be reset. They count for its rank like guests that are down. */
  readonly impairsGuests?: boolean;
  /** The alarm's guests are down. */
  readonly hasGuestsDown?: boolean;
  /**
   * `cluster`: it affects every guest. `guests`: it applies to each of its guests separately. Default: its subject
   * only.
   */
  readonly scope?: 'cluster' | 'guests';
  /** Omitted if it causes no notification. */
  readonly notification?: NotificationRule;
  /** How long the alarm must last before channels are notified. Defaults to `notification.settleMs`. */
  readonly channelSettleMs?: number;
}

/** Definitions by kind. Renaming a kind requires an entry in `alarmIds.ts`. */
export type AlarmKindDefinitions = Readonly<Record<string, AlarmKindDefinition>>;
