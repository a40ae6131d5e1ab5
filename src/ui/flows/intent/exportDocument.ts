import { groupBy } from '../../../base/groupBy.ts';
import { compareNatural } from '../../../base/text.ts';
import type { IntentClient } from '../../../client/intentClient.ts';
import type { ClusterEntry } from '../../../domain/fleet/fleetModel.ts';
import { escapeIcons } from '../../text/markdown.ts';
import { onGuests } from '../chooseGuests.ts';
import { knownRecordId } from '../commandArguments.ts';
import { fetchWithProgress } from '../drafts/prompts.ts';
import type { FlowContext } from '../flowContext.ts';
import { readAccessTo } from '../operations/clusterAccess.ts';
import { pickClusterId } from '../pickCluster.ts';
import { intentCommandMessages } from './intentCommandMessages.ts';
import { openNewDocument } from './newDocument.ts';

/** The commands that export existing guests as an intent document. */

/** Exports the guests that the command was invoked on or that are selected, or else prompts for a cluster and a pool. */
export async function exportDocument(
  context: FlowContext,
  argument: unknown,
  selection: unknown,
): Promise<void> {
  const id = knownRecordId(context.model, argument);
  const isForGuests =
    id === null ? context.selections.active().length > 0 : context.model.cluster(id) === undefined;
  await (isForGuests
    ? onGuests(intentCommandMessages.selectGuestsToExport(), exportGuestsAsDocument)(
        context,
        argument,
        selection,
      )
    : exportCluster(context, argument));
}

/** Exports all guests of a cluster, or those of one of its pools. */
export async function exportCluster(context: FlowContext, argument: unknown): Promise<void> {
  const { model, host } = context;
  const clusterId = await pickClusterId(context, argument, intentCommandMessages.selectClusterForDocument());
  const entry = model.clusterEntry(clusterId ?? '');
  if (entry === undefined) return;
  const pools = new Set([...model.index(entry.id).ids.guest].flatMap((id) => model.guest(id)?.pool ?? []));
  const items = [
    { label: intentCommandMessages.allGuests(), pool: undefined },
    ...[...pools]
      .sort(compareNatural)
      .map((pool) => ({ label: intentCommandMessages.poolItem({ pool: escapeIcons(pool) }), pool })),
  ];
  const chosen =
    pools.size === 0
      ? items[0]
      : await host.pick(items, { placeHolder: intentCommandMessages.selectExportScope() });
  if (chosen !== undefined) await openExport(context, entry, { pool: chosen.pool });
}

/** Exports a selection, as one document per cluster. */
async function exportGuestsAsDocument(context: FlowContext, guestIds: readonly string[]): Promise<void> {
  const { model } = context;
  for (const [clusterId, ids] of groupBy(guestIds, (id) => model.clusterIdOf(id))) {
    const entry = model.clusterEntry(clusterId ?? '');
    if (entry !== undefined)
      await openExport(context, entry, { vmids: ids.flatMap((id) => model.guest(id)?.vmid ?? []).join() });
  }
}

async function openExport(
  context: FlowContext,
  entry: ClusterEntry,
  selection: Parameters<IntentClient['exportDocument']>[1],
): Promise<void> {
  const text = await fetchWithProgress(
    context,
    readAccessTo(context, entry),
    intentCommandMessages.exporting(),
    (client, cluster) => client.exportDocument(cluster, selection),
  );
  await openNewDocument(context, text, entry.connection.id);
}
