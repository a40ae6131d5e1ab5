import { allClusters } from '../../../domain/fleet/clusterNames.ts';
import { failedTasksPageKey } from '../../tasks/failedTasksPage.ts';
import { knownRecordId } from '../commandArguments.ts';
import type { FlowContext } from '../flowContext.ts';
import { chooseTarget } from '../netbox/netboxTarget.ts';

/** Commands that open a page for the row that they were invoked on. */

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

/** Opens the failed tasks of a node, of a record's cluster, or of all clusters. */
export async function showFailedTasks({ model, host }: FlowContext, argument: unknown): Promise<void> {
  const id = knownRecordId(model, argument);
  const scopeId = id === null || model.node(id) !== undefined ? id : model.clusterIdOf(id);
  await host.openPage('proxbox.tasks', failedTasksPageKey(scopeId ?? null));
}

/**
 * Opens the page of a guest.
 *
 * @param option the name of a tab, or `preview` to replace the previous preview page.
 */
export async function showGuest({ host }: FlowContext, guestId: string, option: unknown): Promise<void> {
  const page = await host.openPage('proxbox.guest', guestId, { isPreview: option === 'preview' });
  if (typeof option === 'string') await page.handle({ kind: 'input', name: 'tab', value: option });
}

/** Opens the differences between Proxmox and NetBox. */
export async function showNetBox(context: FlowContext, argument: unknown): Promise<void> {
  const target = await chooseTarget(context, argument);
  if (target !== undefined) await context.host.openPage('proxbox.difference', target.connectionId);
}
