import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { escapeIcons } from '../../ui/text/markdown.ts';
import { showQuickPick } from '../quickPick.ts';
import { knownRecordId } from './knownRecord.ts';

/** Returns the cluster that a command was invoked on, or prompts for one. */
export async function pickClusterId(
  model: FleetModel,
  argument: unknown,
  placeholder: string,
): Promise<string | undefined> {
  const id = knownRecordId(model, argument);
  const commandTarget = id === null ? undefined : model.clusterIdOf(id);
  if (commandTarget !== undefined) return commandTarget;
  const entries = model.clusters();
  if (entries.length <= 1) return entries[0]?.id;
  const chosen = await showQuickPick(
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
