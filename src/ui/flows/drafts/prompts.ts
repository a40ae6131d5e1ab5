import { plainText } from '../../../base/text.ts';
import { isUnsupportedRoute, ServerRejectionError } from '../../../client/apiCaller.ts';
import type { IntentClient } from '../../../client/intentClient.ts';
import { formatIntentError } from '../../changes/intentErrors.ts';
import { draftMessages } from '../../drafts/draftMessages.ts';
import type { InputParser } from '../../forms/formFields.ts';
import type { InputOptions, PickItem, PickOptions } from '../../host/prompts.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import type { FlowContext } from '../flowContext.ts';
import type { ClusterAccess } from '../operations/clusterAccess.ts';

/** Input prompts and server reads that the commands for creating and editing guests share. */

/** Prompts until the text is valid. Resolves to `null` if the user cancels. */
export async function promptForValue<T>(
  context: FlowContext,
  options: InputOptions,
  parse: InputParser<T>,
): Promise<{ readonly value: T } | null> {
  const text = await context.host.input({
    ...options,
    validateInput: (input) => {
      const parsed = parse(input);
      return 'error' in parsed ? parsed.error : null;
    },
  });
  const parsed = text === undefined ? null : parse(text);
  return parsed === null || 'error' in parsed ? null : parsed;
}

/** Reads from a cluster's server. Rejects with a user-facing error. */
export async function fetchFrom<T>(
  { active, connection, cluster }: ClusterAccess,
  read: (client: IntentClient, cluster: string) => Promise<T>,
): Promise<T> {
  try {
    return await read(active.intent, cluster);
  } catch (error) {
    if (error instanceof UserFacingError) throw error;
    const hasReason = error instanceof ServerRejectionError && error.reason !== null;
    throw new UserFacingError(
      isUnsupportedRoute(error) && !hasReason
        ? `${plainText(connection.name, 60)}: ${draftMessages.serverTooOld()}`
        : formatIntentError(error, connection.name),
      { cause: error },
    );
  }
}

/** Like {@link fetchFrom}, with a progress notification. */
export function fetchWithProgress<T>(
  context: FlowContext,
  access: ClusterAccess,
  title: string,
  read: (client: IntentClient, cluster: string) => Promise<T>,
): Promise<T> {
  return context.host.progress(title, () => fetchFrom(access, read));
}

/** Prompts for an item, unless there is only one. */
export async function pickUnlessSingle<Item extends PickItem>(
  context: FlowContext,
  items: readonly Item[],
  options: PickOptions,
): Promise<Item | undefined> {
  return items.length === 1 ? items[0] : context.host.pick(items, options);
}
