import { toKebabCase } from '../../base/text.ts';
import type { Effect } from './effects.ts';
import { guestOperations } from './guest/guestOperations.ts';
import { haOperations } from './haOperations.ts';
import { jobOperations } from './jobOperations.ts';
import { nodeOperations } from './nodeOperations.ts';
import type { OperationDeclaration } from './operationDeclaration.ts';
import type { OptionsOf, OptionValues } from './optionDeclarations.ts';
import { preparationOperations } from './preparations.ts';
import { recoveryOperations } from './recoverySteps.ts';

const declared = {
  ...guestOperations,
  ...nodeOperations,
  ...haOperations,
  ...jobOperations,
  ...preparationOperations,
  ...recoveryOperations,
};

type Declared = typeof declared;
type SubjectType = OperationDeclaration['subject'];

/** The name of any operation that a step can perform. */
export type OperationName = keyof Declared;

/** The names of the operations on a type of subject. */
export type OperationOn<Subject extends SubjectType> = {
  [Name in OperationName]: Declared[Name]['subject'] extends Subject ? Name : never;
}[OperationName];

/** The values of the options that an operation declares. */
export type OperationOptions<Name extends OperationName> = OptionsOf<Declared[Name]['options']>;

/** The declaration of every operation. */
export const operations: Readonly<Record<OperationName, OperationDeclaration>> = declared;

export const operationNames = Object.keys(operations) as readonly OperationName[];

/** Returns whether a run item is an operation rather than a change from an intent document. */
export function isOperationName(op: string): op is OperationName {
  return Object.hasOwn(operations, op);
}

/** Returns whether an operation has one of these subjects. */
export function actsOn<Subject extends SubjectType>(
  operation: string,
  ...subjects: readonly Subject[]
): operation is OperationOn<Subject> {
  return isOperationName(operation) && subjects.some((subject) => subject === operations[operation].subject);
}

/** Returns the effects of an operation with valid options. */
export function effectsOf(operation: OperationName, options: unknown): Effect[] {
  return operations[operation].effects((options ?? {}) as OptionValues);
}

export const haResourceOperationNames = operationNames.filter((name) => actsOn(name, 'haResource'));
export const nodePowerOperationNames = operationNames.filter((name) => operations[name].nodePower);

/** Returns the `proxbox` command that runs an operation. */
export function cliCommandOf(operation: OperationName): string {
  const { cli } = operations[operation];
  return 'stepOf' in cli ? cli.stepOf : (cli.name ?? toKebabCase(operation));
}
