import { applyBlockerMessages } from './applyBlockerMessages.ts';

/** Thrown when a plan cannot be created or applied. Its message can be shown to the user. */
export class PlanError extends Error {}

/** Returns the user-facing message of a caught value. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : applyBlockerMessages.unexpectedError();
}
