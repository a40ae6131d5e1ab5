import type { MessageFormat } from '../../base/messageCatalog.ts';
import type { IntentClient } from '../../client/intentClient.ts';
import { guestLabel, type NamedGuest } from '../../contract/guestName.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import type { OperationStep } from '../../contract/operate/operationRoutes.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { changeTextMessages } from '../changes/changeTextMessages.ts';
import { formatGuestLabel } from '../changes/planText.ts';
import { nodeImpactMessages } from './nodeImpactMessages.ts';

/** Describes the effects of moving guests back to a node after a drain. */

const maxListed = 10;

/**
 * Describes what bringing guests back will do.
 *
 * @param colocatedGuests see {@link findColocatedGuests}
 */
export function returnLines(
  steps: readonly OperationStep[],
  guestOf: GuestLookup,
  colocatedGuests: readonly Guest[] = [],
): string[] {
  const namesOf = (operation: OperationStep['operation']): string[] =>
    steps.filter((step) => step.operation === operation).map((step) => stepLabel(step, guestOf));
  const summarize = (names: readonly string[], format: MessageFormat<'count' | 'guests'>): string[] => {
    if (names.length === 0) return [];
    const moreText =
      names.length > maxListed ? ` ${changeTextMessages.andMore({ count: names.length - maxListed })}` : '';
    return [format({ count: names.length, guests: `${names.slice(0, maxListed).join(', ')}${moreText}` })];
  };
  const moved = summarize(namesOf('migrate'), nodeImpactMessages.willMigrateBack);
  return [
    ...(steps.some(isLeavingMaintenance) ? [nodeImpactMessages.leavesMaintenance()] : []),
    ...moved,
    ...(colocatedGuests.length === 0
      ? []
      : [
          nodeImpactMessages.colocatedGuestsMove({
            guests: colocatedGuests.map(formatGuestLabel).join(', '),
          }),
        ]),
    ...(moved.length === 0 ? [] : [nodeImpactMessages.migrationDowntime()]),
    ...summarize(namesOf('start'), nodeImpactMessages.willStart),
  ];
}

/** Returns why Proxmox would refuse each guest's return. That cannot be checked while the node is in maintenance mode. */
export async function readReturnRefusals(
  client: Pick<IntentClient, 'checkSteps'>,
  cluster: string,
  steps: readonly OperationStep[],
  guestOf: GuestLookup,
): Promise<string[]> {
  const moves = steps.flatMap(({ depends_on: _, ...step }) => (step.operation === 'migrate' ? step : []));
  if (moves.length === 0 || steps.some(isLeavingMaintenance)) return [];
  const checks = await client.checkSteps(cluster, moves);
  return moves.flatMap((step, index) => {
    const { verdict, message } = checks[index] ?? {};
    return verdict === 'refused'
      ? nodeImpactMessages.cannotReturn({ guest: stepLabel(step, guestOf), reason: message ?? '' })
      : [];
  });
}

/** Returns whether a step is the one that the steps for the guests wait for. */
export function isLeavingMaintenance({ operation }: OperationStep): boolean {
  return operation === 'leave_maintenance';
}

type GuestLookup = (vmid: number) => Pick<NamedGuest, 'kind'> | undefined;

/** Names the guest of a step. */
export function stepLabel({ vmid, name }: OperationStep, guestOf: GuestLookup): string {
  return guestLabel({ kind: guestOf(vmid ?? 0)?.kind, vmid: vmid ?? '?', name });
}

/** Returns the other guests that HA will move to a node because a rule keeps them together with a migrated guest. */
export function findColocatedGuests(
  model: FleetModel,
  clusterId: string,
  node: string,
  steps: readonly OperationStep[],
): Guest[] {
  const moved = new Set(steps.filter(({ operation }) => operation === 'migrate').map(({ vmid }) => vmid));
  const sids = new Set([...moved].flatMap((vmid) => [`vm:${vmid}`, `ct:${vmid}`]));
  // Affinity is transitive. The loop also visits the IDs that it adds to the set.
  for (const sid of sids)
    for (const rule of model.rulesReferencing(clusterId, sid)) {
      const isApplied = rule.disabled !== true && Object.keys(rule.errors).length === 0;
      if (rule.kind === 'resourceAffinity' && rule.affinity === 'positive' && isApplied)
        for (const member of rule.resources) sids.add(member);
    }
  return [...sids]
    .flatMap((sid) => model.guestOf(model.resourceId(clusterId, sid)) ?? [])
    .filter((guest) => !moved.has(guest.vmid) && guest.node !== node && guest.haState !== 'ignored');
}

/** Whether a node is in HA maintenance mode and therefore cannot be a migration target. */
export function isInMaintenance(model: FleetModel, clusterId: string, node: string): boolean {
  return model.node(model.nodeId(clusterId, node))?.haState === 'maintenance';
}
