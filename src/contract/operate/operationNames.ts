import type * as z from 'zod';
import { configureOperations } from './configure.ts';
import { downloadOperations } from './downloads.ts';
import {
  type GuestOperation,
  guestOperationNames,
  guestOperations,
  isGuestOperation,
} from './guest/guestOperations.ts';
import { haGroupOperations, haRuleOperations } from './haConfigOperations.ts';
import { haResourceOperations, haStackOperations } from './haOperations.ts';
import { nodeOperations } from './nodeOperations.ts';
import { optionsSchema } from './optionsSchema.ts';
import { preparationOperations } from './preparations.ts';
import { recoveryOperations } from './recoverySteps.ts';
import { restoreOperations } from './restore.ts';
import { serviceOperations } from './startService.ts';
import { testRestoreOperations } from './testRestore.ts';

/** The names and option schemas of all operations. */

/** Operations that are not declared as guest operations, each with its option schema. */
const otherOperations = {
  ...nodeOperations,
  ...haResourceOperations,
  ...haStackOperations,
  ...haGroupOperations,
  ...haRuleOperations,
  ...restoreOperations,
  ...testRestoreOperations,
  ...downloadOperations,
  ...preparationOperations,
  ...configureOperations,
  ...recoveryOperations,
  ...serviceOperations,
} as const;

/** Built once, because a run can have a thousand steps. */
const guestOptions: ReadonlyMap<string, z.ZodType> = new Map(
  guestOperationNames.map((operation) => [operation, optionsSchema(guestOperations[operation].options)]),
);

/** The name of any operation that a step can perform. */
export type OperationName = GuestOperation | keyof typeof otherOperations;

export const operationNames: readonly OperationName[] = [
  ...guestOperationNames,
  ...(Object.keys(otherOperations) as (keyof typeof otherOperations)[]),
];

const knownNames: ReadonlySet<string> = new Set(operationNames);

/** Returns whether a run item is an operation rather than a change from an intent document. */
export function isOperationName(op: string): op is OperationName {
  return knownNames.has(op);
}

/** Returns the schema of an operation's options. */
export function operationOptionsSchema(operation: OperationName): z.ZodType {
  return isGuestOperation(operation)
    ? (guestOptions.get(operation) ?? optionsSchema({}))
    : otherOperations[operation];
}
