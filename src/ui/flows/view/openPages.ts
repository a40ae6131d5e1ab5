import { isPresentProblem } from '../../../domain/alarms/alarmProminence.ts';
import { allClusters } from '../../../domain/fleet/clusterNames.ts';
import { clusterPageKey, parseClusterPageKey, parseClusterTab } from '../../cluster/clusterPageKey.ts';
import { nodePageMessages } from '../../node/nodePageMessages.ts';
import { tabInput } from '../../pages/blocks.ts';
import { guestIdFor, pickGuest } from '../chooseGuests.ts';
import { knownRecordId, rowIdOf } from '../commandArguments.ts';
import { currentId } from '../commandContext.ts';
import { commandMessages, pickerMessages } from '../commandMessages.ts';
import type { FlowContext } from '../flowContext.ts';
import { chooseTarget } from '../netbox/netboxTarget.ts';
import { contextKeys, searchCommands } from '../offeredCommands.ts';
import { pickClusterId } from '../pickCluster.ts';
import { pickBySearch } from '../pickers.ts';

/** Commands that open a page, for the row that they were invoked on if there is one. */

/** Opens the alarms of a record, or of all clusters. */
export async function showAlarms({ model, host }: FlowContext, argument: unknown): Promise<void> {
  await host.openPage('proxbox.alarms', knownRecordId(model, argument) ?? allClusters);
}

/** Opens the updates of a record's cluster, or of all clusters. */
export async function showUpdates({ model, host }: FlowContext, argument: unknown): Promise<void> {
  await host.openPage(
    'proxbox.updates',
    model.clusterIdOf(knownRecordId(model, argument) ?? '') ?? allClusters,
  );
}

/** Opens the capacity of a storage, of a record's cluster, or of all clusters. */
export async function showCapacity({ model, host }: FlowContext, argument: unknown): Promise<void> {
  const id = knownRecordId(model, argument);
  const scopeId = id === null || model.storage(id) !== undefined ? id : model.clusterIdOf(id);
  await host.openPage('proxbox.capacity', scopeId ?? allClusters);
}

/**
 * Opens the page of a guest.
 *
 * @param option the name of a tab.
 */
export async function showGuest({ host }: FlowContext, guestId: string, option: unknown): Promise<void> {
  const page = await host.openPage('proxbox.guest', guestId);
  if (typeof option === 'string') await page.handle({ kind: 'input', name: 'tab', value: option });
}

/** Opens the guest that the command was invoked on or that is selected. Prompts if there is none, or it is already open. */
export async function openGuest(context: FlowContext, argument: unknown, tab: unknown): Promise<void> {
  const current = currentId(context);
  const selected = current === context.host.activePageKey('proxbox.guest') ? undefined : current;
  const id =
    guestIdFor(context, argument ?? selected) ??
    (await pickGuest(context, 'is:guest', pickerMessages.selectGuestToOpen()));
  if (id !== undefined) await showGuest(context, id, tab);
}

/** Opens the differences between Proxmox and NetBox. */
export async function showNetBox(context: FlowContext, argument: unknown): Promise<void> {
  const target = await chooseTarget(context, argument);
  if (target !== undefined) await context.host.openPage('proxbox.difference', target.connectionId);
}

/**
 * Opens the page of a node, or of the node that hosts a guest. Prompts for a node otherwise.
 *
 * @param mode the name of a tab.
 */
export async function openNode(context: FlowContext, argument: unknown, mode: unknown): Promise<void> {
  const { model } = context;
  const commandTarget = knownRecordId(model, argument) ?? rowIdOf(argument) ?? '';
  const host = model.guest(commandTarget)?.node ?? model.resource(commandTarget)?.node ?? null;
  const clusterId = model.clusterIdOf(commandTarget);
  const hostId = host === null || clusterId === undefined ? undefined : model.nodeId(clusterId, host);
  const id = commandTarget.startsWith('node:')
    ? commandTarget
    : (hostId ?? (await pickBySearch(context, 'is:node', nodePageMessages.selectNode()))?.id);
  if (id === undefined) return;
  const page = await context.host.openPage('proxbox.node', id);
  if (typeof mode === 'string') await page.handle({ kind: 'input', name: tabInput, value: mode });
}

/** Opens the page of a record's cluster, or prompts for a cluster. */
export async function openCluster(context: FlowContext, argument: unknown, tab: unknown): Promise<void> {
  const { model } = context;
  if (model.clusters().length === 0) return showOverview(context);
  const clusterId = await pickClusterId(context, argument, pickerMessages.selectClusterToOpen());
  if (clusterId !== undefined)
    await context.host.openPage(
      'proxbox.haStatus',
      clusterPageKey({ clusterId, tab: parseClusterTab(tab) ?? 'nodes' }),
    );
}

/**
 * Opens the HA tab of a record's cluster. It never prompts, because it runs from key bindings and links: without a
 * record, it takes the cluster of the active page, or else the one with the most severe alarm, or the first with HA.
 */
export async function openHaStatus(context: FlowContext, argument: unknown): Promise<void> {
  const { model } = context;
  const clusterId =
    model.clusterIdOf(knownRecordId(model, argument) ?? '') ??
    parseClusterPageKey(context.host.activePageKey('proxbox.haStatus') ?? '')?.clusterId ??
    model
      .clusters()
      .find(({ id }) => model.alarms.forCluster(id).some(isPresentProblem) || model.index(id).ids.ha.size > 0)
      ?.id ??
    model.clusters()[0]?.id;
  if (clusterId === undefined || argument === allClusters) return showOverview(context);
  await context.host.openPage('proxbox.haStatus', clusterPageKey({ clusterId, tab: 'ha' }));
}

async function showOverview(context: FlowContext): Promise<void> {
  await context.host.runCommand('proxbox.showOverview');
}

/** Searches all clusters and opens the page of the selected object, or runs the action that the user typed. */
export async function searchEverything(context: FlowContext): Promise<void> {
  const hit = await context.host.search({
    queryPrefix: '',
    placeHolder: commandMessages.searchPlaceholder(),
    rejectionFor: () => null,
    commands: searchCommands(context.host.commands, contextKeys(context)),
  });
  if (hit === undefined) return;
  if (hit.target.kind === 'guest') await context.host.runCommand('proxbox.guest.open', hit.target.guestId);
  else
    await context.host.runCommand(
      hit.target.command,
      hit.page === undefined ? hit.target.argument : { id: hit.target.argument, page: hit.page },
      ...(hit.tab === undefined ? [] : [hit.tab]),
    );
}
