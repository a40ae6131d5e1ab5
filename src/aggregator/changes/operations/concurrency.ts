import type { OperateStep } from '../../../contract/operate/operateRoutes.ts';

/** Chooses the default concurrency of a run. */

/** These only edit HA's configuration and then wait for its rounds, which handle all resources together. */
const waitingForHa: ReadonlySet<string> = new Set(['add_to_ha', 'remove_from_ha']);

const haConcurrency = 10;

/** Returns how many steps run at a time if the request does not say. */
export function defaultConcurrency(steps: readonly OperateStep[]): number {
  const areIndependent =
    steps.every(({ verb: operation }) => waitingForHa.has(operation)) &&
    new Set(steps.map(({ vmid }) => vmid)).size === steps.length;
  return areIndependent ? Math.min(steps.length, haConcurrency) : 1;
}
