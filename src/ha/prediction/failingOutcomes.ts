import type { ResourceOutcome } from '../../contract/model/whatIf.ts';

/** The predicted outcomes in which an HA resource is not running afterward. */
export const failingOutcomes = [
  'stuck',
  'fails',
  'down',
  'waits',
] as const satisfies ResourceOutcome['outcome'][];
export type FailingOutcome = (typeof failingOutcomes)[number];

/** Whether an HA resource with this outcome stays down. An unknown outcome is neither failing nor safe. */
export function isFailingOutcome(outcome: ResourceOutcome['outcome']): outcome is FailingOutcome {
  return failingOutcomes.some((failing) => failing === outcome);
}
