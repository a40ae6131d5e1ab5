import { type Clock, delay } from '../../../base/clock.ts';
import { isRecord } from '../../../base/parseJson.ts';
import { plainText } from '../../../base/text.ts';
import type { NetBoxClient } from '../netboxClient.ts';
import { netboxSyncMessages } from '../netboxSyncMessages.ts';

/** Directs a sync to a netbox-branching branch, where its changes can be reviewed before they are merged. */

const path = '/plugins/branching/branches/';

/** How long to wait for a new branch. Provisioning is slow because NetBox copies its tables. */
const readyTimeoutMs = 120_000;
const pollIntervalMs = 1_000;

/**
 * Switches a client to a netbox-branching branch, so that the changes can be reviewed before they are merged. A
 * missing branch is created, except in a dry run, which compares with the main schema instead.
 *
 * @throws Error if NetBox has no branching plugin, or the branch no longer accepts changes
 */
export async function useBranch(
  client: NetBoxClient,
  name: string,
  { isDryRun, clock }: { readonly isDryRun: boolean; readonly clock: Clock },
): Promise<void> {
  const status = await client.get('/status/');
  const plugins = isRecord(status) && isRecord(status.plugins) ? status.plugins : {};
  if (!('netbox_branching' in plugins)) throw new Error(netboxSyncMessages.branchingMissing());
  const find = async (): Promise<Readonly<Record<string, unknown>> | undefined> =>
    (await client.list(path, [['name', name]])).filter(isRecord).find((branch) => branch.name === name);
  let branch = await find();
  if (branch === undefined) {
    if (isDryRun) return;
    await client.post(path, { name, description: 'Changes from Proxmox, for review before merging' });
  }
  for (const endMs = clock.monotonicMs() + readyTimeoutMs; ; await delay(clock, pollIntervalMs)) {
    branch = await find();
    const state = isRecord(branch?.status) ? branch.status.value : null;
    if (branch !== undefined && state === 'ready') break;
    const isProvisioning = state === 'new' || state === 'provisioning' || state === null;
    if (!isProvisioning || clock.monotonicMs() > endMs)
      throw new Error(
        (isProvisioning ? netboxSyncMessages.branchNotReady : netboxSyncMessages.branchClosed)({
          branch: plainText(name, 60),
          status: plainText(String(state ?? 'unknown'), 40),
        }),
      );
  }
  client.useBranch(String(branch.schema_id));
}
