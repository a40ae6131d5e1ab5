import { serversOfUser } from '../../../../../contract/model/storage/storageNeeds.ts';
import { startOperation } from '../childOperation.ts';
import type { LiveState } from '../liveState.ts';
import { rollingMessages as messages } from '../rollingMessages.ts';
import { type GuestState, guestParams, type UserState } from '../rollingState.ts';
import type { StepContext, StepResult } from '../stepContext.ts';

/** Stops and starts the users of the storages that a node's guests serve. They can be on any node. */

/** Shuts down the next running user of a guest. Returns `null` if there is none. */
export async function shutDownUser(
  context: StepContext,
  liveState: LiveState,
  server: GuestState,
): Promise<StepResult | null> {
  const served = await liveState.probe.servedStorages();
  for (const user of context.node.users ?? []) {
    const isOwn = user.server === server.vmid || serversOfUser(served, user.vmid).includes(server.vmid);
    if (!isOwn || (await isStopped(liveState, user)) !== false) continue;
    const message = messages.shuttingDown.message(guestParams(user));
    return startOperation(context, { operation: 'shutdown', vmid: user.vmid }, message, () => {
      user.isStopped = true;
    });
  }
  return null;
}

/** Starts the next user that the run has shut down. Returns `null` if there is none. */
export async function startUser(context: StepContext, liveState: LiveState): Promise<StepResult | null> {
  for (const user of [...(context.node.users ?? [])].reverse()) {
    user.isStopped &&= (await isStopped(liveState, user)) === true;
    if (!user.isStopped) continue;
    const message = messages.starting.message(guestParams(user));
    return startOperation(context, { operation: 'start', vmid: user.vmid }, message, () => undefined);
  }
  return null;
}

/** Returns `null` for a deleted guest. The resource list lags, so this asks the guest's node. Rejects with `HttpFailure`. */
async function isStopped({ facts, probe }: LiveState, { vmid, kind }: UserState): Promise<boolean | null> {
  const node = facts.guests.get(vmid)?.node;
  return node == null ? null : (await probe.guestStatus(node, kind, vmid)).status === 'stopped';
}
