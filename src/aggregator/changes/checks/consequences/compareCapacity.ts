import { formatBytes } from '../../../../base/format.ts';
import type { TargetNode, WhatIf } from '../../../../contract/model/whatIf.ts';
import { failoverCodes } from '../../../../contract/operate/consequences.ts';
import { sidOf } from '../../../../ha/prediction/guestIds.ts';
import { hasMemoryShortage } from '../../../../ha/prediction/memoryShortage.ts';
import { type CheckResult, note, warning } from '../findings/checkResult.ts';
import { consequenceMessages as messages } from './consequenceMessages.ts';
import type { FailureScenarios } from './failureScenarios.ts';
import { isGrowing, isMoving } from './guestRecords.ts';
import type { GuestTransition } from './guestTransitions.ts';
import { type ClusterEffect, toConsequence } from './proposal.ts';

/** Finds the changes that use up the memory that HA needs when a node fails. */

/** The warning for a failure tolerance that cannot be compared. */
export const unknownCapacity = warning(failoverCodes.unknown, messages.failoverCapacityUnknown.finding());

/** Returns the worst shortage that each guest contributes to, or one for all changes if no guest does. */
export function compareCapacity(
  before: FailureScenarios,
  after: FailureScenarios,
  transitions: readonly GuestTransition[],
): ClusterEffect[] {
  const recovers = ({ outcomes }: FailureScenarios, guest: GuestTransition) =>
    outcomes.get(sidOf(guest))?.outcome === 'recovers';
  const adding = new Set(
    transitions.filter((guest) => isGrowing(guest) || (recovers(after, guest) && !recovers(before, guest))),
  );
  const contributors = transitions.filter(
    (guest) => adding.has(guest) || (guest.isRunning && isMoving(guest)),
  );
  const worstBeforeBytes = Math.max(
    0,
    ...before.predictions.flatMap(({ targets }) => targets.map(shortageBytes)),
  );
  const worst = new Map<number | null, { readonly bytes: number; readonly finding: CheckResult }>();
  const report = (vmid: number | null, bytes: number, finding: CheckResult): void => {
    if (bytes > (worst.get(vmid)?.bytes ?? -1)) worst.set(vmid, { bytes, finding });
  };
  for (const [index, prediction] of after.predictions.entries()) {
    const destinations = new Map(prediction.resources.map(({ sid, to }) => [sid, to]));
    for (const target of prediction.targets) {
      const isUnknown =
        target.incomingCount !== 0 && (target.afterBytes === null || target.maxBytes === null);
      const bytes = shortageBytes(target);
      const oldBytes = shortageBytes(
        before.predictions[index]?.targets.find(({ node }) => node === target.node),
      );
      if (!isUnknown && bytes <= oldBytes) continue;
      const finding = isUnknown ? unknownCapacity : shortageFinding(prediction, target, worstBeforeBytes > 0);
      // A move that only shifts an existing shortage to another node is harmless.
      const isWorse = bytes > worstBeforeBytes;
      if (isWorse) report(null, bytes, finding);
      for (const guest of contributors) {
        const isOnTarget = (destinations.get(sidOf(guest)) ?? guest.after.node) === target.node;
        if (!isOnTarget || !(isUnknown || isWorse || adding.has(guest))) continue;
        // Otherwise, every start would need a confirmation in a cluster that has no spare memory.
        const isRoutine = guest.powerChange === 'start' && (isUnknown || worstBeforeBytes > 0);
        report(
          guest.vmid,
          bytes,
          isRoutine && finding.finding ? note(finding.code, finding.finding, finding.field) : finding,
        );
      }
    }
  }
  if ([...worst].some(([vmid, { bytes }]) => vmid !== null && bytes > 0)) worst.delete(null);
  return [...worst].map(([vmid, { finding }]) => toConsequence('failover', vmid, finding));
}

function shortageBytes(target: TargetNode | undefined): number {
  return target !== undefined && hasMemoryShortage(target)
    ? (target.afterBytes ?? 0) - (target.maxBytes ?? 0)
    : 0;
}

function shortageFinding({ failedNodes }: WhatIf, target: TargetNode, hadShortage: boolean): CheckResult {
  const describe = hadShortage ? messages.failoverShortfallIncreased : messages.usesFailoverCapacity;
  const finding = describe.finding({
    failedNode: failedNodes.join(', '),
    node: target.node,
    size: formatBytes(shortageBytes(target)),
  });
  return warning(failoverCodes.capacity, finding, 'memory_mib');
}
