import type { Message } from '../../../base/messageCatalog.ts';
import type { AttentionKind } from '../../../contract/alarms/attentionRoutes.ts';
import type { AdvisoryDetails } from '../../../contract/model/alarms/alarmUpdate.ts';

/** The findings that become advisories: alarms about a coming problem. */

/** The kinds of advisories. `/fleet/attention` lists only those in `attentionKinds`. */
export type AdvisoryKind = Exclude<AttentionKind, 'guestsLost'> | 'backupsAtRisk';

/** What an alarm has if it is an advisory. */
export interface AdvisoryFields extends AdvisoryDetails {
  /** What makes up the problem. It has become worse when it gains a subject. */
  readonly subjects: readonly string[];
}

/** One finding of a check. */
export interface Advisory extends AdvisoryFields {
  readonly kind: AdvisoryKind;
  /** The problem, as a sentence. */
  readonly message: Message;
  /** The evidence or the consequence, in whole sentences. Default: the description of the kind. */
  readonly explanation?: string;
  readonly vmids: readonly number[];
  /** Set only by a server before 0.8.0, which publishes no dismissals. */
  readonly dismissed?: { readonly by: string; readonly untilMs: number } | null;
}

/** An earlier advisory. One from the alarm history has no `nodes`. */
export type PreviousAdvisory = Pick<Advisory, 'id' | 'vmids'> & {
  readonly kind: string;
  readonly nodes?: readonly string[];
};

/** The result of one or more checks. */
export interface CheckResult {
  readonly items: readonly Advisory[];
  /** A sentence for each part that could not be read. */
  readonly notChecked: readonly string[];
  /** Returns whether an advisory that is not among the items may still apply, because its evidence is missing. */
  readonly mayPersist?: (previous: PreviousAdvisory) => boolean;
}

/** The result of the checks whose evidence is not in the fleet's records. */
export interface AdvisoryChecks extends CheckResult {
  readonly isLoading: boolean;
  /** When a result that nothing keeps current stops applying, in epoch milliseconds. */
  readonly expiresAtMs?: number;
}

/** Creates a finding. By default its ID is its kind, and its subjects are its guests and nodes. */
export function advisory(fields: Pick<Advisory, 'kind' | 'message'> & Partial<Advisory>): Advisory {
  const { kind, explanation: detail = null, vmids = [], nodes = [] } = fields;
  const subjects = [...vmids.map(String), ...nodes];
  return { id: kind, detail, storage: null, query: null, rank: 0, vmids, nodes, subjects, ...fields };
}

/** Combines the results of several checks. */
export function joinResults(results: readonly CheckResult[]): Required<CheckResult> {
  return {
    items: results.flatMap(({ items }) => items),
    notChecked: results.flatMap(({ notChecked }) => notChecked),
    mayPersist: (previous) => results.some(({ mayPersist }) => mayPersist?.(previous) === true),
  };
}

/** Returns the ID of the advisory about a filling storage. */
export function fillingId({ name, node }: { readonly name: string; readonly node: string | null }): string {
  return `storageFilling:${name}${node === null ? '' : `@${node}`}`;
}
