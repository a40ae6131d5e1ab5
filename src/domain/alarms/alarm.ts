import type { ActionButton } from '../../contract/panels.ts';
import type { StateView } from '../../contract/stateView.ts';
import type { ClusterEntry } from '../model/connectedRecords.ts';
import type { Acknowledgement } from './acknowledgement.ts';
import { type AlarmKind, alarmKind } from './alarmKinds.ts';

/** Whether nothing is lost yet: such an alarm tells what hurts only once something else fails. */
export function isRisk({ kind }: Pick<Alarm, 'kind'>): boolean {
  return alarmKind(kind).isRisk === true;
}

/** Whether it is how the cluster was set up rather than news: such alarms are listed, and lead no row and no status bar. */
export function isStanding({ kind }: Pick<Alarm, 'kind'>): boolean {
  return alarmKind(kind).isPersistent === true;
}

/** A guest that an alarm concerns. */
export interface AlarmGuest {
  /** Console id of the guest. */
  readonly id: string;
  /** "105 db-01". */
  readonly label: string;
}

/** Something that an operator must act on. It lasts as long as its cause, whatever HA has done about it. */
export interface Alarm {
  /** The same as long as it lasts: its kind and what it is about. */
  readonly id: string;
  readonly kind: AlarmKind;
  readonly tone: 'fail' | 'unknown' | 'warn';
  /** Codicon id. */
  readonly icon: string;
  readonly connectionId: string;
  /** `null` for a connection that has reported no cluster. */
  readonly clusterId: string | null;
  /** Console id of the record it is about. */
  readonly about: string;
  /** What the news begin with; `null` for the cluster or connection itself, whose name stands beside them. */
  readonly subject: string | null;
  /** "lost", "no quorum 2/5". */
  readonly what: string;
  /** Epoch milliseconds (console clock) from which a stopwatch runs behind {@link what}; `null` when that is not known. */
  readonly sinceMs: number | null;
  /** What it costs in a few words: "11 guests down"; `null` when nothing is known to suffer. */
  readonly cost: string | null;
  /** What it means for guests, in whole sentences. Nothing is promised that What If would not promise. */
  readonly meaning: string;
  readonly nextStep: string;
  /** The guests that suffer, by number. */
  readonly guests: readonly AlarmGuest[];
  /** What helps, or shows more. */
  readonly actions: readonly ActionButton[];
  /** Of a lost node: HA has started elsewhere what it can, and the rest waits for people. */
  readonly haIsDone: boolean;
  /** Who has taken notice; it is quiet then, and stays listed. */
  readonly acknowledged: Acknowledgement | null;
}

/** What differs from one alarm of a cluster to the next. */
type Particulars = Pick<Alarm, 'kind' | 'tone' | 'icon' | 'what' | 'meaning' | 'nextStep'> & Partial<Alarm>;

/** What an alarm says of the state that it comes from. */
export function saidBy({
  tone,
  icon,
  explanation,
  nextStep,
}: StateView): Pick<Alarm, 'tone' | 'icon' | 'meaning' | 'nextStep'> {
  return {
    tone: tone === 'fail' || tone === 'unknown' ? tone : 'warn',
    icon,
    meaning: explanation,
    nextStep: nextStep ?? '',
  };
}

/** An alarm of a cluster; without a record of its own it is about the cluster as a whole. */
export function clusterAlarm(entry: ClusterEntry, particulars: Particulars): Alarm {
  const about = particulars.about ?? entry.id;
  return {
    id: `${particulars.kind} ${about}${particulars.tone === 'fail' && alarmKind(particulars.kind).escalates === true ? ' critical' : ''}`,
    connectionId: entry.connection.id,
    clusterId: entry.id,
    about,
    subject: null,
    sinceMs: null,
    cost: null,
    guests: [],
    actions: [],
    haIsDone: false,
    acknowledged: null,
    ...particulars,
  };
}
