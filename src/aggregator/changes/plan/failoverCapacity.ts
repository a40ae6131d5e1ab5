import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { formatBytes } from '../../../base/format.ts';
import type { PlanFinding } from '../../../contract/intent/plan.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import type { TargetNode, WhatIf } from '../../../contract/model/whatIf.ts';
import { nodesToSimulate } from '../../../domain/states/failureTolerance.ts';
import type { ClusterSnapshot } from '../../../ha/prediction/clusterSnapshot.ts';
import { sidOf } from '../../../ha/prediction/guestIds.ts';
import { hasMemoryShortage } from '../../../ha/prediction/memoryShortage.ts';
import { createFailurePredictor } from '../../../ha/prediction/whatIf.ts';
import type { GuestSize } from '../guest/preparedChange.ts';
import { warning } from '../preflight/findings.ts';
import { planFindingMessages } from './planFindingMessages.ts';

/** Checks whether a plan uses up the capacity that HA needs when a node fails, by running What If with and without it. */

/** A guest that a plan creates or resizes. */
export interface PlannedGuestSize extends GuestSize {
  readonly vmid: number;
  readonly node: string;
}

/** Returns whether a plan gives a guest more memory or vCPUs than it has. */
function isGrowing({ memoryBytes, vcpus }: PlannedGuestSize, current: Guest | undefined): boolean {
  return memoryBytes > (current?.maxMemoryBytes ?? 0) || (vcpus ?? 0) > (current?.maxCpu ?? 0);
}

/**
 * Returns a warning for each guest that uses up failover capacity, by VMID. New and enlarged guests count as running.
 *
 * @param snapshot the cluster before the plan; `null` if it has not been read
 */
export async function failoverCapacityFindings(
  snapshot: ClusterSnapshot | null,
  planned: readonly PlannedGuestSize[],
): Promise<ReadonlyMap<number, PlanFinding>> {
  const unknownFinding = warning('failover_capacity_unknown', planFindingMessages.failoverCapacityUnknown());
  if (snapshot === null) return new Map(planned.map(({ vmid }) => [vmid, unknownFinding]));
  const current = new Map(snapshot.guests.map((guest) => [guest.vmid, guest]));
  const growingGuests = planned.filter((guest) => isGrowing(guest, current.get(guest.vmid)));
  const findings = new Map<number, PlanFinding>();
  if (growingGuests.length === 0 || snapshot.resources.length === 0) return findings;
  const predictBefore = createFailurePredictor(snapshot);
  const predictAfter = createFailurePredictor(withPlannedSizes(snapshot, current, planned));
  const maxSeverityByVmid = new Map<number, number>();
  const report = (vmid: number, severity: number, finding: PlanFinding): void => {
    if (severity <= (maxSeverityByVmid.get(vmid) ?? -1)) return;
    maxSeverityByVmid.set(vmid, severity);
    findings.set(vmid, finding);
  };
  for (const failedNode of nodesToSimulate(snapshot)) {
    await yieldToEventLoop();
    const [before, after] = [predictBefore([failedNode]), predictAfter([failedNode])];
    const outcomes = new Map(after.resources.map((outcome) => [outcome.sid, outcome]));
    for (const { vmid, node } of growingGuests) {
      const guest = current.get(vmid);
      const outcome = guest === undefined ? undefined : outcomes.get(sidOf(guest));
      if (
        outcome?.outcome === 'fails' &&
        before.resources.find(({ sid }) => sid === outcome.sid)?.outcome !== 'fails'
      )
        report(
          vmid,
          Number.POSITIVE_INFINITY,
          warning(
            'failover_capacity',
            planFindingMessages.cannotFailOver({ failed: failedNode, reason: outcome.reason ?? '' }),
            'cores',
          ),
        );
      const target = after.targets.find((candidate) => candidate.node === (outcome?.to ?? node));
      if (target === undefined || target.incomingCount === 0) continue;
      if (target.afterBytes === null || target.maxBytes === null) report(vmid, 0, unknownFinding);
      else if (hasMemoryShortage(target)) {
        const shortageBytes = target.afterBytes - target.maxBytes;
        const finding = shortageFinding(target, shortageBytes, before);
        if (finding !== null) report(vmid, shortageBytes, finding);
      }
    }
  }
  return findings;
}

/** Describes a node that will lack memory after a failure; `null` if the plan does not make the shortage worse. */
function shortageFinding(target: TargetNode, shortageBytes: number, before: WhatIf): PlanFinding | null {
  const targetBefore = before.targets.find(({ node }) => node === target.node);
  const hadShortage = targetBefore !== undefined && hasMemoryShortage(targetBefore);
  if (hadShortage && (targetBefore.afterBytes ?? 0) >= (target.afterBytes ?? 0)) return null;
  const describe = hadShortage
    ? planFindingMessages.failoverShortfallIncreased
    : planFindingMessages.usesFailoverCapacity;
  const message = describe({
    failedNode: before.failedNodes.join(', '),
    node: target.node,
    size: formatBytes(shortageBytes),
  });
  return warning('failover_capacity', message, 'memory_mib');
}

/** Returns the cluster once the guests have their planned sizes, and those that are new or enlarged are running. */
function withPlannedSizes(
  snapshot: ClusterSnapshot,
  current: ReadonlyMap<number, Guest>,
  planned: readonly PlannedGuestSize[],
): ClusterSnapshot {
  const guests = new Map(current);
  const addedBytes = new Map<string, number>();
  const startedSids = new Set<string>();
  for (const plannedGuest of planned) {
    const { vmid, node, memoryBytes, vcpus } = plannedGuest;
    const guest = current.get(vmid);
    const isStopped = guest === undefined || guest.status === 'stopped';
    if (isStopped && !isGrowing(plannedGuest, guest)) continue;
    // Count only increases, because lowering a running guest's limit may not reduce its memory usage.
    const growthBytes = isStopped ? memoryBytes : Math.max(0, memoryBytes - (guest.maxMemoryBytes ?? 0));
    addedBytes.set(node, (addedBytes.get(node) ?? 0) + growthBytes);
    if (guest === undefined) continue;
    if (isStopped) startedSids.add(sidOf(guest));
    guests.set(vmid, {
      ...guest,
      status: 'running',
      memoryBytes: isStopped
        ? memoryBytes
        : guest.memoryBytes === null
          ? null
          : guest.memoryBytes + growthBytes,
      maxMemoryBytes: memoryBytes,
      maxCpu: vcpus ?? guest.maxCpu,
      localResources:
        guest.localResources === null || vcpus === null
          ? guest.localResources
          : { ...guest.localResources, vcpus },
    });
  }
  return {
    ...snapshot,
    guests: [...guests.values()],
    nodes: snapshot.nodes.map((node) =>
      node.memoryBytes === null
        ? node
        : { ...node, memoryBytes: node.memoryBytes + (addedBytes.get(node.name) ?? 0) },
    ),
    resources: snapshot.resources.map((resource) =>
      startedSids.has(resource.sid) && resource.requestState === 'stopped'
        ? { ...resource, requestState: 'started', crmState: 'started', state: 'started' }
        : resource,
    ),
  };
}
