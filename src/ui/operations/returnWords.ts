import { plural } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { Guest } from '../../contract/model/guest.ts';
import type { OperateStep } from '../../contract/operate/operateRoutes.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { changeLabel } from '../changes/planWords.ts';

const listed = 10;

/**
 * Describes what bringing guests back will do.
 *
 * @param followers see {@link haFollowers}
 */
export function returnLines(steps: readonly OperateStep[], followers: readonly Guest[] = []): string[] {
  const namesOf = (verb: OperateStep['verb']): string[] =>
    steps.filter((step) => step.verb === verb).map(stepLabel);
  const say = (names: readonly string[], one: string, several: string): string[] =>
    names.length === 0
      ? []
      : [
          `${plural(names.length, 'guest')} ${names.length === 1 ? one : several}: ${names.slice(0, listed).join(', ')}${names.length > listed ? ` and ${names.length - listed} more` : ''}.`,
        ];
  const moved = say(namesOf('migrate'), 'moves back', 'move back');
  return [
    ...moved,
    ...(followers.length === 0
      ? []
      : [`Because of a keep-together rule, HA will also move ${followers.map(changeLabel).join(', ')}.`]),
    ...(moved.length === 0
      ? []
      : ['Virtual machines keep running; containers are stopped and started again.']),
    ...say(namesOf('start'), 'is started again', 'are started again'),
  ];
}

/** Returns the VMID and name of a step's guest. */
export function stepLabel({ vmid, name }: OperateStep): string {
  return plainText(`${vmid} ${name ?? ''}`, 60).trim();
}

/** Returns the other guests that HA will move to a node because a rule keeps them together with a migrated guest. */
export function haFollowers(
  model: FleetModel,
  clusterId: string,
  node: string,
  steps: readonly OperateStep[],
): Guest[] {
  const moved = new Set(steps.filter(({ verb }) => verb === 'migrate').map(({ vmid }) => vmid));
  const sids = new Set([...moved].flatMap((vmid) => [`vm:${vmid}`, `ct:${vmid}`]));
  // Rules that share a guest form one group. The loop also visits the members that it adds.
  for (const sid of sids)
    for (const rule of model.rulesNaming(clusterId, sid)) {
      const isApplied = rule.disabled !== true && Object.keys(rule.errors).length === 0;
      if (rule.kind === 'resourceAffinity' && rule.affinity === 'positive' && isApplied)
        for (const member of rule.resources) sids.add(member);
    }
  return [...sids]
    .flatMap((sid) => model.guestOf(model.resourceId(clusterId, sid)) ?? [])
    .filter((guest) => !moved.has(guest.vmid) && guest.node !== node && guest.haState !== 'ignored');
}

/** Whether a node is in HA maintenance, where no guest can be migrated to. */
export function isInMaintenance(model: FleetModel, clusterId: string, node: string): boolean {
  return model.node(model.nodeId(clusterId, node))?.haState === 'maintenance';
}
