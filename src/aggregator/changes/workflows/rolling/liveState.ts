import type { Clock } from '../../../../base/clock.ts';
import type { FleetAlarm } from '../../../../contract/model/alarms/fleetAlarm.ts';
import type { NodeUpdates } from '../../../../contract/model/updateStatus.ts';
import type { ClusterSnapshot } from '../../../../ha/prediction/clusterSnapshot.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { orNull } from '../../../../http/orNull.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import { lrmState, type PveHaStatusRow, parseHaStatusText } from '../../../../pve/haStatus.ts';
import type { ClusterApiClient } from '../../../collect/clusterApiClient.ts';
import type { ClusterFacts } from '../../facts/cluster/clusterFacts.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { clusterProbeMessages } from '../../facts/cluster/clusterProbeMessages.ts';
import { readUptime } from '../../facts/cluster/nodeActivity.ts';
import type { ClusterApi, IntentCluster } from '../../facts/clusterAccess.ts';
import { readRemainingGuests } from '../operations/remainingGuests.ts';
import { gateMessages } from './rollingMessages.ts';
import type { NodeState } from './rollingState.ts';

/** Uncached reads of a cluster, on which a rolling update bases each decision. */

/** The interface through which a rolling update reads a cluster. */
export interface RollingCluster extends IntentCluster {
  readonly clock: Clock;
  /** Sends a slow request, whose failure must not cause an endpoint failover. */
  readonly getWithLongTimeout: ClusterApiClient['get'];
  /** Returns the collector's records, without reading anything. */
  records(): ClusterSnapshot | null;
  /** Returns current records that include the requirements of the guests on a node. */
  readSnapshot(node: string): Promise<ClusterSnapshot | null>;
  readAlarms(): Promise<readonly FleetAlarm[]>;
  /** Reads a node's update status. Values that Proxmox does not return are reported as unknown. */
  readUpdates(node: string): Promise<NodeUpdates>;
}

export interface LiveState {
  readonly probe: ClusterProbe;
  readonly facts: ClusterFacts;
  readonly haRows: readonly PveHaStatusRow[];
}

/** Reads the membership, the guests and the HA status. Rejects with `HttpFailure`. */
export async function readLiveState(api: ClusterApi): Promise<LiveState> {
  const probe = new ClusterProbe(api);
  const [facts, rows] = await Promise.all([probe.facts(), pveApi.haStatus.readAll(api)]);
  if (rows.length === 0)
    throw new HttpFailure('unexpectedShape', 'the cluster', clusterProbeMessages.invalidHaStatus());
  return { probe, facts, haRows: rows };
}

/** Returns whether the HA manager or a node's LRM reports the node as in maintenance. */
export function isInMaintenance({ facts, haRows }: LiveState, node: string): boolean {
  const lrm = haRows.find((row) => row.type === 'lrm' && row.node === node);
  return (
    facts.nodes.some(({ name, maintenance }) => name === node && maintenance === true) ||
    lrmState(parseHaStatusText(lrm?.status ?? '')) === 'maintenance'
  );
}

/** Returns the VMIDs of the guests on a node that are not stopped. Rejects with `HttpFailure`. */
export async function readActiveVmids(api: ClusterApi, node: string): Promise<ReadonlySet<number>> {
  const guests = await readRemainingGuests(api, node);
  if (guests === null)
    throw new HttpFailure('nodeUnreachable', node, gateMessages.guestsUnreadable({ node }));
  return new Set(guests.map(({ vmid }) => vmid));
}

/** Returns whether a node has booted since its reboot was requested, or `null` if it does not respond. */
export async function hasRebooted(
  { api, clock }: RollingCluster,
  { name, reboot }: NodeState,
): Promise<boolean | null> {
  if (reboot === null) return false;
  const elapsedSeconds = (clock.now() - reboot.requestedMs) / 1000;
  const uptimeSeconds = await orNull(readUptime(api, name));
  return uptimeSeconds === null
    ? null
    : uptimeSeconds < reboot.uptimeSeconds || uptimeSeconds < elapsedSeconds;
}
