import type { Message, MessageParams } from '../../base/messageCatalog.ts';
import type { AlarmEvidence } from '../../contract/model/alarms/alarmEvidence.ts';
import type { AlarmSeverity } from '../../contract/model/alarms/alarmSeverity.ts';
import type { ActionButton } from '../../contract/pages/pageElements.ts';
import type { StateView } from '../../contract/stateView.ts';
import type { TimedText } from '../../contract/timedText.ts';
import type { ClusterEntry } from '../model/fleetRecordLookup.ts';
import { type StateLabel, toMessage } from '../states/states.ts';
import type { Advisory, AdvisoryFields } from './advisories/advisory.ts';
import { alarmIdOf } from './alarmIds.ts';
import { type AlarmKind, alarmKind } from './alarmKinds.ts';
import type { Acknowledgement } from './suppression/acknowledgement.ts';

/** The `Alarm` type, and helpers for creating alarms. */

/** Whether an alarm describes a risk, which has an impact only if something else fails. */
export function isRisk({ kind }: Pick<Alarm, 'kind'>): boolean {
  return alarmKind(kind).isRisk === true;
}

/**
 * Whether an alarm describes the cluster's configuration rather than an event. Such alarms are never the headline of
 * a row or the status bar.
 */
export function isPersistent({ kind }: Pick<Alarm, 'kind'>): boolean {
  return alarmKind(kind).isPersistent === true;
}

/** Returns the severity of an alarm. */
export function severityOf({
  kind,
  tone,
  reportedSeverity,
}: Pick<Alarm, 'kind' | 'tone' | 'reportedSeverity'>): AlarmSeverity {
  if (reportedSeverity !== undefined) return reportedSeverity;
  const { isInformational = false, escalates = false } = alarmKind(kind);
  if (isInformational && !(escalates && tone === 'fail')) return 'info';
  return tone === 'fail' ? 'critical' : 'warning';
}

/** A guest that an alarm affects. */
export interface AlarmGuest {
  /** The fleet id of the guest. */
  readonly id: string;
  /** The id and name: "105 db-01". */
  readonly label: string;
  /** The name, or the id if the guest has no name: "db-01". */
  readonly name: string;
  /** Set in an alarm about guests that are down if this one only may be. */
  readonly isStatusUnknown?: boolean | undefined;
  /** Set in an alarm about guests at risk if this one is known to be down. */
  readonly isDown?: boolean | undefined;
}

/**
 * A condition that needs an operator's attention. It lasts as long as its cause, regardless of what HA has done about
 * it.
 */
export interface Alarm {
  /** Stable for as long as the alarm lasts. Acknowledgments store it, so its format must not change. */
  readonly id: string;
  readonly kind: AlarmKind;
  /** The message code of the condition. It is more specific than the kind. */
  readonly code: string;
  /** The message parameters of the condition. */
  readonly params: MessageParams;
  readonly tone: 'fail' | 'unknown' | 'warn';
  /** The severity according to the server that evaluated the alarm. Use {@link severityOf}. */
  readonly reportedSeverity?: AlarmSeverity;
  /** Codicon id. */
  readonly icon: string;
  readonly connectionId: string;
  /** `null` for an alarm about a server, or about a connection that has not reported any cluster. */
  readonly clusterId: string | null;
  /** The fleet id of the record that the alarm is about. */
  readonly recordId: string;
  /** The start of the headline; `null` if the alarm is about the cluster or connection itself. */
  readonly subject: string | null;
  /** The condition: "offline", "No quorum (2/5 votes)". */
  readonly condition: string;
  /** The condition with its duration since `sinceMs`. By default, it reads like "offline for 20s". */
  readonly timedCondition?: TimedText;
  /** The start of the condition, in epoch milliseconds on the local clock; `null` if unknown. */
  readonly sinceMs: number | null;
  /** When a server first observed a condition whose start is unknown, on the local clock. */
  readonly firstSeenMs?: number;
  /** How long the condition must last before the alarm is raised. Default: it is raised at once. */
  readonly delayMs?: number;
  /** Whether the condition already existed when it was first observed, so that it may have started before `sinceMs`. */
  readonly mayHaveStartedEarlier?: boolean;
  /** The impact in a few words, such as "11 guests down"; `null` if none is known. */
  readonly impact: string | null;
  /** The impact with its code and parameters. */
  readonly impactMessage: Message | null;
  /** The consequences for guests, in whole sentences. Predictions agree with those of What If. */
  readonly explanation: string;
  readonly nextStep: string;
  /** The affected guests, sorted by VMID. */
  readonly guests: readonly AlarmGuest[];
  /** Whether the headline names at least one of the guests. */
  readonly headlineIncludesGuest?: boolean;
  /** Whether the subject and the explanation together name all of the guests. */
  readonly textIncludesAllGuests?: boolean;
  /** Whether it only marks a cluster whose aggregator has the actual alarm. */
  readonly isPlaceholder?: boolean;
  /** For a placeholder: the worst alarm that the cluster had before. */
  readonly lastProblem?: Alarm;
  /** For an alarm about a backup server: the ids of the clusters' alarms that it causes. */
  readonly explains?: readonly string[];
  /** The id of the alarm about something that all of its guests, or its storage, depend on. Only an aggregator sets it. */
  readonly explainedBy?: string;
  /** Set for an advisory. */
  readonly advisory?: AdvisoryFields & Pick<Advisory, 'dismissed'>;
  /** Only an aggregator reads it, after it has raised the alarm. */
  readonly evidence?: AlarmEvidence;
  /** Buttons that fix the problem or show details. */
  readonly actions: readonly ActionButton[];
  /** For an offline node: whether HA has recovered all the guests that it can. */
  readonly isRecoveryFinished: boolean;
  /** The acknowledgment or silence that stops the alarm's notifications. */
  readonly acknowledged: Acknowledgement | null;
}

type TextFields = Pick<Alarm, 'code' | 'params' | 'condition' | 'impact' | 'impactMessage'>;

/** The fields that an alarm rule provides. All others have defaults. */
export interface AlarmDetails
  extends Pick<Alarm, 'kind' | 'tone' | 'icon' | 'explanation' | 'nextStep'>,
    Partial<Omit<Alarm, keyof TextFields | 'kind' | 'tone' | 'icon' | 'explanation' | 'nextStep'>> {
  readonly condition: StateLabel;
  readonly impact?: StateLabel | null;
}

/** Returns the fields of an alarm that derive from the messages for its condition and its impact. */
export function alarmTextFields(condition: StateLabel, impact: StateLabel | null): TextFields {
  const { code, params, text } = toMessage(condition);
  const impactMessage = impact === null ? null : toMessage(impact);
  return { code, params, condition: text, impact: impactMessage?.text ?? null, impactMessage };
}

/** Returns the fields that an alarm takes from the state that causes it. */
export function fieldsFromState({
  tone,
  icon,
  explanation,
  nextStep,
}: StateView): Pick<Alarm, 'tone' | 'icon' | 'explanation' | 'nextStep'> {
  return {
    tone: tone === 'fail' || tone === 'unknown' ? tone : 'warn',
    icon,
    explanation,
    nextStep: nextStep ?? '',
  };
}

/** Returns the label of a state as a message, for use as the condition of an alarm. */
export function labelMessage({ code, params, label }: StateView): Message {
  return { code, params, text: label };
}

/** Creates an alarm of a cluster. Unless `recordId` is set, it is about the cluster as a whole. */
export function clusterAlarm(
  entry: ClusterEntry,
  { condition, impact = null, ...details }: AlarmDetails,
): Alarm {
  const recordId = details.recordId ?? entry.id;
  const isEscalated = details.tone === 'fail' && alarmKind(details.kind).escalates === true;
  return {
    id: alarmIdOf(details.kind, recordId, isEscalated ? 'critical' : undefined),
    connectionId: entry.connection.id,
    clusterId: entry.id,
    recordId,
    subject: null,
    sinceMs: null,
    guests: [],
    actions: [],
    isRecoveryFinished: false,
    acknowledged: null,
    ...details,
    ...alarmTextFields(condition, impact),
  };
}
