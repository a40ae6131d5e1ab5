import type { ResourceOutcome } from '../../contract/model/whatIf.ts';

/** The predicted outcomes in which an HA resource is not running afterward. */
export const failingFates = ['stuck', 'fails', 'down', 'waits'] as const satisfies ResourceOutcome['fate'][];
export type FailingFate = (typeof failingFates)[number];

/** Whether an HA resource with this outcome stays down. An unknown outcome is neither failing nor safe. */
export function isFailingFate(fate: ResourceOutcome['fate']): fate is FailingFate {
  return failingFates.some((failing) => failing === fate);
}
