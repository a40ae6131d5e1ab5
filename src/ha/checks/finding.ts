import type { Message, MessageParams } from '../../base/messageCatalog.ts';
import type { ClusterSnapshot } from '../prediction/clusterSnapshot.ts';

/** Types and helpers for the findings of the HA configuration checks. */

/** The kinds of problem that the HA configuration checks report. */
export const findingCodes = [
  'outside-strict-nodes',
  'negative-affinity-violated',
  'positive-affinity-violated',
  'not-on-best-node',
  'rule-infeasible',
  'rule-rejected',
  'single-node-strict',
  'unknown-node',
  'unknown-guest',
  'unknown-group',
  'not-an-ha-resource',
  'unmanaged-guests',
  'two-votes',
  'disarmed-too-long',
  'not-checked',
] as const;
export type FindingCode = (typeof findingCodes)[number];

/**
 * `error`: guests are currently unprotected. `warning`: the placement or configuration is not as intended.
 * `information`: a risk that may be acceptable. `unknown`: the check could not run, which is different from passing.
 */
export type FindingSeverity = 'error' | 'unknown' | 'warning' | 'information';

/** The objects that a finding concerns. The names come from Proxmox unchanged and must be sanitized for display. */
export interface FindingSubjects {
  /** Guests and HA resources, `vm:101`. */
  readonly sids: readonly string[];
  readonly nodes: readonly string[];
  readonly rules: readonly string[];
  readonly groups: readonly string[];
}

/** A problem found by an HA check. The texts are single lines with sanitized names. */
export interface Finding {
  /** Stable for as long as the problem lasts. */
  readonly id: string;
  readonly code: FindingCode;
  /** The parameters of the title message. */
  readonly params: MessageParams;
  readonly severity: FindingSeverity;
  readonly title: string;
  readonly explanation: string;
  readonly nextStep: string;
  readonly subjects: FindingSubjects;
}

/** Why a cluster's data cannot be treated as current. */
export type StaleReason = 'noQuorum' | 'quorumUnknown' | 'stale' | 'neverLoaded';

/** The input of the HA checks. */
export interface FindingsInput {
  readonly snapshot: ClusterSnapshot;
  /** Why the snapshot is not current, or `null` if it can be checked. */
  readonly staleReason: StaleReason | null;
  /** The current time on the server that sent the snapshot, in epoch milliseconds. */
  readonly nowMs: number;
  /** When the last resource move or node state change happened, on the same clock. `null` if unknown. */
  readonly stableSinceMs: number | null;
  /** How long HA may be disarmed before that is reported. */
  readonly disarmedLimitMs: number;
}

/** The findings of one group of checks, and the reasons (as sentences) why some could not run. */
export interface CheckResult {
  readonly findings: readonly Finding[];
  readonly missingInputs: readonly string[];
}

/** Returns subjects in which the omitted kinds are empty. */
export function subjectsOf(subjects: Partial<FindingSubjects>): FindingSubjects {
  return { sids: [], nodes: [], rules: [], groups: [], ...subjects };
}

/** Returns a finding's title together with its parameters. */
export function titleFields({ text, params }: Message): Pick<Finding, 'title' | 'params'> {
  return { title: text, params };
}

/** Acknowledgments store the IDs of findings, so these keep the code that they had in version 0.2.0. */
const releasedIdPrefixes: { readonly [Code in FindingCode]?: string } = {
  'negative-affinity-violated': 'apart-together',
  'positive-affinity-violated': 'together-split',
  'disarmed-too-long': 'disarmed-long',
  'rule-rejected': 'rule-refused',
};

/** Returns the ID of a finding about these objects. */
export function findingId(code: FindingCode, ...names: readonly string[]): string {
  return [releasedIdPrefixes[code] ?? code, ...names].join('/');
}
