import type { ServiceRecord } from '../haRecords.ts';
import type { ClusterSnapshot } from './clusterSnapshot.ts';
import { reportedServices } from './reportedServices.ts';
import { availableNodes, SimulatedRound } from './simulatedRound.ts';

/** Simulates HA manager rounds until the placement is stable. */

/** The simulation stops after this many rounds if resources keep moving. A drain takes two to four. */
const maxRounds = 20;

/** The result of simulating the HA manager until the placement is stable. */
export interface SimulationResult {
  /** The final round, with every service on its final node. */
  readonly round: SimulatedRound;
  /** False if the rules cause endless moves. */
  readonly isStable: boolean;
}

/** Simulates the HA manager after a node is put in maintenance. */
export function simulateDrain(snapshot: ClusterSnapshot, node: string): SimulationResult {
  return simulateUntilStable({
    ...snapshot,
    nodes: snapshot.nodes.map((member) =>
      member.name === node && member.online === true ? { ...member, haState: 'maintenance' } : member,
    ),
  });
}

/** Simulates the HA manager on a snapshot until no service moves. */
export function simulateUntilStable(snapshot: ClusterSnapshot): SimulationResult {
  const round = new SimulatedRound(reportedServices(snapshot), availableNodes(snapshot));
  return { round, isStable: simulateRounds(round, snapshot) };
}

/**
 * Runs simulated manager rounds until no service moves. Services are processed in ID order: they leave nodes in
 * maintenance, follow their rules, or are recovered. LRM work completes by the next round. A started service remembers
 * the maintenance node that it left. Services on a failed node do not move until it is fenced.
 *
 * @returns whether the placement became stable.
 */
export function simulateRounds(round: SimulatedRound, { nodes }: Pick<ClusterSnapshot, 'nodes'>): boolean {
  const onlineNodes = nodes.filter(({ online }) => online === true);
  const membership: ClusterMembership = {
    onlineNodes: new Set(onlineNodes.map(({ name }) => name)),
    inMaintenance: new Set(
      onlineNodes.filter(({ haState }) => haState === 'maintenance').map(({ name }) => name),
    ),
  };
  const { movableSids } = round;
  // A service that is about to start is first started on its current node.
  for (const sid of movableSids) {
    const record = round.records[sid];
    if (record?.state === 'request_start') round.set(sid, { ...record, state: 'started' });
  }
  for (let count = 0; count < maxRounds; count += 1) {
    const completedWork = new Set(movableSids.filter((sid) => hasLrmWork(round.records[sid], membership)));
    let isChanged = false;
    for (let hasProgress = true; hasProgress; isChanged ||= hasProgress) {
      hasProgress = false;
      for (const sid of movableSids) if (step(round, sid, membership, completedWork)) hasProgress = true;
    }
    if (!isChanged) return true;
  }
  return false;
}

/** Names of the online nodes, and of those among them that are in maintenance. */
interface ClusterMembership {
  readonly onlineNodes: ReadonlySet<string>;
  readonly inMaintenance: ReadonlySet<string>;
}

/** Returns whether the LRM of a service's node is moving or stopping it. */
function hasLrmWork(record: ServiceRecord | undefined, { onlineNodes }: ClusterMembership): boolean {
  if (record?.node === undefined || !onlineNodes.has(record.node)) return false;
  return record.target !== undefined || record.state === 'request_stop';
}

/** Processes one service in one pass. Returns whether its record changed. */
function step(
  round: SimulatedRound,
  sid: string,
  membership: ClusterMembership,
  completedWork: Set<string>,
): boolean {
  const record = round.records[sid];
  if (record?.node === undefined) return false;
  if (hasLrmWork(record, membership)) {
    if (!completedWork.delete(sid)) return false;
    round.set(sid, completeLrmWork(record, membership));
    return true;
  }
  const shouldRun = round.configs[sid]?.state === 'started';
  if (record.state === 'recovery') {
    const node = round.select(sid, 'best-score');
    if (node === null) return false;
    // The service is not running on the new node yet, which matters to the load schedulers.
    const { running: _, ...rest } = record;
    round.set(sid, { ...rest, node, state: shouldRun ? 'started' : 'request_stop' });
    return true;
  }
  return record.state === 'started' && shouldRun && tryStartMigration(round, sid, record, membership);
}

/** Completes a move or stop. A move to an offline node leaves the service on its source node. */
function completeLrmWork(
  { target, ...record }: ServiceRecord,
  { onlineNodes }: ClusterMembership,
): ServiceRecord {
  if (target === undefined) return { ...record, state: 'stopped' };
  return { ...record, state: 'started', ...(onlineNodes.has(target) ? { node: target } : {}) };
}

/** Starts migrating a running service if placement selects a different node. */
function tryStartMigration(
  round: SimulatedRound,
  sid: string,
  record: ServiceRecord,
  { inMaintenance }: ClusterMembership,
): boolean {
  const { node = '' } = record;
  const isOnMaintenanceNode = inMaintenance.has(node);
  if (!isOnMaintenanceNode && (round.isUnconstrained(sid, record) || !round.usableNodes.includes(node)))
    return false;
  const currentRecord: ServiceRecord = isOnMaintenanceNode ? { ...record, maintenance_node: node } : record;
  round.set(sid, currentRecord);
  const target = round.select(sid, 'none');
  if (target === null || target === node) return false;
  const { maintenance_node: maintenanceNode, ...rest } = currentRecord;
  const clearsMaintenanceNode = maintenanceNode === target || maintenanceNode !== node;
  round.set(sid, {
    ...rest,
    ...(maintenanceNode === undefined || clearsMaintenanceNode ? {} : { maintenance_node: maintenanceNode }),
    state: 'migrate',
    target,
  });
  return true;
}
