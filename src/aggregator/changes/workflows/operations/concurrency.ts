import type { OperationStep } from '../../../../contract/operate/operationRoutes.ts';

/** Chooses the default concurrency of a run. */

/**
 * Operations that only edit the HA configuration and then wait for the HA manager, which handles all resources in one
 * round.
 */
const haMembershipOperations: ReadonlySet<string> = new Set(['add_to_ha', 'remove_from_ha']);

const haConcurrency = 10;

/** Returns the number of concurrent steps for a request that does not specify one. */
export function defaultConcurrency(steps: readonly OperationStep[]): number {
  const areIndependent =
    steps.every(({ operation }) => haMembershipOperations.has(operation)) &&
    new Set(steps.map(({ vmid }) => vmid)).size === steps.length;
  return areIndependent ? Math.min(steps.length, haConcurrency) : 1;
}
