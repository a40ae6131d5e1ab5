import type { Clock } from '../../../base/clock.ts';
import { compareNatural } from '../../../base/text.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { CheckName, SkippedCheck } from '../../../contract/model/healthChecks.ts';
import type { PveGuestRow } from '../../../pve/clusterResources.ts';
import type { ClusterApiClient } from '../clusterApiClient.ts';
import type { ClusterThresholds } from '../fleetThresholds.ts';
import type { KeyReadResult } from '../polling/keyedPoller.ts';
import { checkMessages } from './checkMessages.ts';

/** The interface that all background checks share, and how they report a missing result. */

export interface CheckOptions {
  readonly get: ClusterApiClient['get'];
  readonly clock: Clock;
  /** Publishes a changed result. */
  readonly changed: () => void;
}

/** The latest data of a cluster. */
export interface CheckInput {
  readonly records: FleetRecords;
  readonly guestRows: readonly PveGuestRow[];
  readonly onlineNodes: readonly string[];
  readonly thresholds: ClusterThresholds;
  /** Returns `false` only if the credential is known to lack a privilege. */
  readonly mayHave: (path: string, privilege: string) => boolean;
}

/** Why a check has no current result for a node, a guest, or else the cluster. */
export interface CheckGap extends Pick<SkippedCheck, 'cause' | 'reason' | 'isFailing'> {
  readonly check: CheckName;
  readonly node?: string;
  readonly vmid?: number;
}

export interface BackgroundCheck {
  /**
   * Processes a round's data, and reads what is due. A failed read becomes a gap. It must not keep `input` while it
   * waits, because a slow read would then keep the guests of every round in memory.
   */
  update?(input: CheckInput): Promise<void> | void;
  gaps(input: CheckInput): readonly CheckGap[];
}

/** Whether the records list the nodes and guests that checks depend on. */
export function canRunChecks({ clusters: [cluster], nodes }: FleetRecords): boolean {
  return cluster?.sections.resources.state === 'read' && (nodes.length > 0 || cluster.onlyMyGuests === true);
}

/** Returns the gap for a read. `error` is `undefined` before the first read, and `null` after a successful one. */
export function readGaps(
  check: CheckName,
  error: string | null | undefined,
  details: Pick<CheckGap, 'node' | 'vmid' | 'isFailing'> = {},
): CheckGap[] {
  if (error === null) return [];
  return [
    {
      check,
      ...details,
      cause: error === undefined ? 'pending' : 'failed',
      reason: error ?? checkMessages.pending(),
    },
  ];
}

/** Like {@link readGaps}, for the result of a poller. */
export function polledGaps(
  check: CheckName,
  result: KeyReadResult<unknown> | undefined,
  subject: Pick<CheckGap, 'node'> = {},
): CheckGap[] {
  return readGaps(check, result?.error, { ...subject, isFailing: result?.isFailing });
}

/** Returns the cause of a gap for a missing privilege. A token for only some guests is limited on purpose. */
export function missingPrivilegeCause({ records }: CheckInput): CheckGap['cause'] {
  return records.clusters[0]?.onlyMyGuests ? 'off' : 'failed';
}

/** The cluster's record is sent with every update, so its lists are limited. */
const maxVmids = 100;

const groupsByList = new WeakMap<readonly CheckGap[], SkippedCheck[]>();

/** Merges the gaps that have the same check and reason, in a stable order. The result is cached per list. */
export function groupGaps(gaps: readonly CheckGap[]): SkippedCheck[] {
  const cached = groupsByList.get(gaps);
  if (cached !== undefined) return cached;
  const byReason = new Map<string, SkippedCheck[]>();
  for (const { check, cause, reason, node, vmid, isFailing } of gaps) {
    const groups = byReason.get(reason) ?? [];
    let group = groups.find((other) => other.check === check);
    if (group === undefined) {
      group = { check, cause, reason, nodes: [], vmids: [], guestCount: 0 };
      byReason.set(reason, [...groups, group]);
    }
    if (isFailing) group.isFailing = true;
    if (node !== undefined && !group.nodes.includes(node)) group.nodes.push(node);
    if (vmid !== undefined && group.guestCount++ < maxVmids) group.vmids.push(vmid);
  }
  const sorted = [...byReason.values()]
    .flat()
    .map((group) => ({ ...group, nodes: group.nodes.sort() }))
    .sort((a, b) => compareNatural(a.check + a.reason, b.check + b.reason));
  groupsByList.set(gaps, sorted);
  return sorted;
}
