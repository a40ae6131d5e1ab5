import { plural } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { IntentRun } from '../../contract/intent/run.ts';
import type { DrainPlan, DrainStep } from '../../contract/operate/drain.ts';
import type { OperateStep } from '../../contract/operate/operateRoutes.ts';
import { changeLabel } from '../changes/planWords.ts';
import { isItemGood } from '../changes/runStates.ts';

export { returnSteps } from './returnSteps.ts';

const listed = 10;

/** What a drain does, in lines: what moves, what is shut down and why. */
export function drainLines({ steps, stopped }: Pick<DrainPlan, 'steps' | 'stopped'>): string[] {
  const moved = steps.filter(({ verb }) => verb === 'migrate');
  const shut = steps.filter(({ verb }) => verb === 'shutdown');
  const byHa = steps.filter(({ verb }) => verb === 'maintenance').length;
  const unknown = undecidedSteps({ steps });
  const migrating = steps.filter(({ verb }) => verb === 'migrating');
  const unchecked = moved.filter(({ reason }) => reason !== null);
  const byTarget = new Map<string, number>();
  for (const { target } of moved) if (target !== null) byTarget.set(target, (byTarget.get(target) ?? 0) + 1);
  const where = [...byTarget].map(([node, count]) => `${count} to ${plainText(node, 63)}`).join(', ');
  return [
    moved.length === 0
      ? 'No guest can be moved.'
      : `${plural(moved.length, 'guest')} ${moved.length === 1 ? 'moves' : 'move'}: ${where}.`,
    ...(moved.some(({ kind }) => kind === 'lxc')
      ? ['Containers among them are stopped, moved and started again.']
      : []),
    ...(unchecked.length === 0
      ? []
      : ['The target could not be fully checked for:', ...withReasons(unchecked)]),
    ...(migrating.length === 0 ? [] : [`Already migrating: ${migrating.map(changeLabel).join(', ')}.`]),
    ...(byHa === 0
      ? []
      : [
          `${plural(byHa, 'guest')} ${byHa === 1 ? 'is' : 'are'} moved by HA once the node is in maintenance, which Proxmox offers in its shell only.`,
        ]),
    ...(shut.length === 0
      ? []
      : [
          `${plural(shut.length, 'guest')} cannot move and ${shut.length === 1 ? 'is' : 'are'} shut down:`,
          ...withReasons(shut),
        ]),
    ...(unknown.length === 0
      ? []
      : [
          `Of ${plural(unknown.length, 'guest')} it is not known where ${unknown.length === 1 ? 'it' : 'they'} can go. You decide next:`,
          ...withReasons(unknown),
        ]),
    ...(stopped === null || stopped === 0
      ? []
      : [
          stopped === 1
            ? '1 guest that is off stays where it is.'
            : `${stopped} guests that are off stay where they are.`,
        ]),
  ];
}

function withReasons(steps: readonly DrainStep[]): string[] {
  return [
    ...steps
      .slice(0, listed)
      .map((step) => `    ${changeLabel(step)}: ${plainText(step.reason ?? 'no reason reported', 200)}`),
    ...(steps.length > listed ? [`    and ${steps.length - listed} more`] : []),
  ];
}

/** Guests of which nobody reported where they may go. */
export function undecidedSteps({ steps }: Pick<DrainPlan, 'steps'>): DrainStep[] {
  return steps.filter(({ verb }) => verb === 'undecided');
}

/**
 * The steps of a drain, for the run that does it.
 *
 * @param down numbers of undecided guests that a person chose to shut down; the others are left alone.
 */
export function drainSteps({ steps }: Pick<DrainPlan, 'steps'>, down: readonly number[] = []): OperateStep[] {
  return steps.flatMap(({ verb, vmid, name, target }): OperateStep[] => {
    if (verb === 'migrate' && target !== null) return [{ verb, vmid, name, options: { target } }];
    return verb === 'shutdown' || (verb === 'undecided' && down.includes(vmid))
      ? [{ verb: 'shutdown', vmid, name }]
      : [];
  });
}

/**
 * Names every guest that an ended drain left on its node, each with the reason. Empty for a complete drain.
 */
export function leftoverLines(
  plan: DrainPlan,
  run: Pick<IntentRun, 'results' | 'drain_node' | 'remaining_guests'>,
): string[] {
  const itemOf = (vmid: number) => run.results.find((item) => item.vmid === vmid);
  const isDone = (vmid: number): boolean => isItemGood(itemOf(vmid) ?? { status: 'queued' });
  const why = (vmid: number): string => {
    const item = itemOf(vmid);
    if (item !== undefined)
      return isDone(vmid) ? 'It is running here again.' : (item.message ?? 'The step failed.');
    const step = plan.steps.find((one) => one.vmid === vmid);
    if (step === undefined) return 'It was not running here when the drain was planned.';
    return step.verb === 'maintenance'
      ? 'HA will move it once the node is in maintenance.'
      : (step.reason ?? 'It was left running.');
  };
  // Aggregators before 0.3.0 do not report the remaining guests.
  const guests = run.remaining_guests ?? plan.steps.filter(({ vmid }) => !isDone(vmid));
  return [
    ...guests.map((guest) => `${changeLabel(guest)}: ${plainText(why(guest.vmid), 200)}`),
    ...(run.drain_node != null && run.remaining_guests == null
      ? ['The node could not be read afterwards, so other guests may still run on it.']
      : []),
  ];
}
