import { plural } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { IntentRun } from '../../contract/intent/run.ts';
import type { DrainPlan, DrainStep } from '../../contract/operate/drain.ts';
import type { OperateStep } from '../../contract/operate/operateRoutes.ts';
import { changeLabel } from '../intent/planWords.ts';

const listed = 10;

/** What a drain does, in lines: what moves, what is shut down and why. */
export function drainLines({ steps, stopped }: DrainPlan): string[] {
  const moved = steps.filter(({ verb }) => verb === 'migrate');
  const shut = steps.filter(({ verb }) => verb === 'shutdown');
  const byHa = steps.filter(({ verb }) => verb === 'maintenance').length;
  const unknown = undecidedSteps({ steps });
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
export function drainSteps({ steps }: DrainPlan, down: readonly number[] = []): OperateStep[] {
  return steps.flatMap(({ verb, vmid, name, target }): OperateStep[] => {
    if (verb === 'migrate' && target !== null) return [{ verb, vmid, name, options: { target } }];
    return verb === 'shutdown' || (verb === 'undecided' && down.includes(vmid))
      ? [{ verb: 'shutdown', vmid, name }]
      : [];
  });
}

/**
 * The way back of the newest drain of a node, from what its run did: guests that left go back, and those that were shut down are
 * started. Empty when no run is known that took anything away from it.
 *
 * @param runs newest first
 */
export function returnSteps(runs: readonly IntentRun[], cluster: string, node: string): OperateStep[] {
  for (const run of runs) {
    if (run.cluster !== cluster || run.state !== 'done') continue;
    const left = run.results.filter(
      (item) =>
        item.node === node &&
        item.status === 'succeeded' &&
        (item.op === 'migrate' || (item.op === 'shutdown' && run.results.length > 1)),
    );
    if (!left.some(({ op }) => op === 'migrate') && left.length < 2) continue;
    return left.flatMap(({ op, vmid, name }): OperateStep[] =>
      vmid === null
        ? []
        : [
            op === 'migrate'
              ? { verb: 'migrate', vmid, name, options: { target: node } }
              : { verb: 'start', vmid, name },
          ],
    );
  }
  return [];
}

/** What bringing guests back means, with their names: the newest drain may not be the one that somebody has in mind. */
export function returnLines(steps: readonly OperateStep[]): string[] {
  const namesOf = (verb: OperateStep['verb']): string[] =>
    steps
      .filter((step) => step.verb === verb)
      .map(({ vmid, name }) => plainText(`${vmid} ${name ?? ''}`, 60).trim());
  const say = (names: readonly string[], one: string, several: string): string[] =>
    names.length === 0
      ? []
      : [
          `${plural(names.length, 'guest')} ${names.length === 1 ? one : several}: ${names.slice(0, listed).join(', ')}${names.length > listed ? ` and ${names.length - listed} more` : ''}.`,
        ];
  const moved = say(namesOf('migrate'), 'moves back', 'move back');
  return [
    ...moved,
    ...(moved.length === 0
      ? []
      : ['Virtual machines keep running; containers are stopped and started again.']),
    ...say(namesOf('start'), 'is started again', 'are started again'),
  ];
}
