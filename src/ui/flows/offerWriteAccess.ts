import { hostMessages } from '../host/hostMessages.ts';
import type { FlowContext } from './flowContext.ts';

/**
 * Shows why an action was refused on a read-only cluster, and offers to enable write access. Resolves to `true` if the
 * user has enabled it, in which case the caller continues.
 */
export async function offerWriteAccess(
  { host, poller }: FlowContext,
  connectionId: string,
  cluster: string,
  refusal: string,
): Promise<boolean> {
  // A notification would disappear after a few seconds, and the action with it.
  if (
    (await host.ask(refusal, hostMessages.continuesAfterEnabling(), {
      enable: hostMessages.turnOnWrites(),
    })) === undefined
  )
    return false;
  await host.runCommand('proxbox.intent.turnOnWrites', `cluster:${connectionId}.${cluster}`);
  await poller.refresh();
  const me = poller.snapshot(connectionId)?.me;
  return me?.writes_enabled === true && me.writable_clusters.includes(cluster);
}
