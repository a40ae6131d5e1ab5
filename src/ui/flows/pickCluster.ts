import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import { escapeIcons } from '../text/markdown.ts';
import { knownRecordId } from './commandArguments.ts';
import type { FlowContext } from './flowContext.ts';

/** Returns the cluster that a command was invoked on, or prompts for one. */
export async function pickClusterId(
  context: FlowContext,
  argument: unknown,
  placeholder: string,
): Promise<string | undefined> {
  const { model } = context;
  const id = knownRecordId(model, argument);
  const commandTarget = id === null ? undefined : model.clusterIdOf(id);
  if (commandTarget !== undefined) return commandTarget;
  const entries = model.clusters();
  if (entries.length <= 1) return entries[0]?.id;
  const chosen = await context.host.pick(
    entries.map((entry) => {
      const quorum = model.context(entry.id)?.quorum;
      return {
        label: `$(${quorum?.icon ?? 'question'}) ${escapeIcons(clusterDisplayName(model, entry))}`,
        description: quorum?.label ?? '',
        id: entry.id,
      };
    }),
    { placeHolder: placeholder },
  );
  return chosen?.id;
}
