import { type Clock, delay } from '../../../../base/clock.ts';
import { minuteMs } from '../../../../base/units.ts';
import { serversOfUser } from '../../../../contract/model/storage/storageNeeds.ts';
import type { OperationStep } from '../../../../contract/operate/operationRoutes.ts';
import { effectsOf, type OperationName } from '../../../../contract/operate/operations.ts';
import { orNull } from '../../../../http/orNull.ts';
import type { Dependencies } from '../../execution/runs/dependencies.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';

/** Keeps the users of a storage from running while the guest that serves it does not. */

/** How long a guest may take from its start until it serves its storages. */
const maxBootMs = 5 * minuteMs;
const recheckMs = 2_000;

/** Returns whether an operation stops or starts its guest. */
export function hasEffect(
  operation: OperationName,
  options: unknown,
  kind: 'stopGuest' | 'runGuest',
): boolean {
  return effectsOf(operation, options ?? {}).some((effect) => effect.kind === kind);
}

/** Returns the guests that steps shut down, stop or pause. */
export function stoppedVmidsOf(steps: readonly OperationStep[]): Set<number> {
  return new Set(
    steps.flatMap(({ operation, options, vmid }) =>
      hasEffect(operation, options, 'stopGuest') ? (vmid ?? []) : [],
    ),
  );
}

/**
 * Returns the earlier steps that each step must follow, even in a concurrent run: a server stops after its users, and
 * a user starts after its servers.
 */
export async function readStorageOrder(
  steps: readonly OperationStep[],
  api: ClusterApi,
): Promise<NonNullable<Dependencies['after']>[]> {
  const [stops = [], starts = []] = (['stopGuest', 'runGuest'] as const).map((kind) =>
    steps.flatMap(({ operation, options, vmid }, step) =>
      vmid !== undefined && hasEffect(operation, options, kind) ? { step, vmid } : [],
    ),
  );
  const served = stops.length > 1 || starts.length > 1 ? ((await api.readServedStorages?.()) ?? []) : [];
  const order = steps.map((): { step: number }[] => []);
  for (const user of stops)
    for (const vmid of serversOfUser(served, user.vmid))
      for (const server of stops)
        if (server.vmid === vmid && server.step > user.step) order[server.step]?.push({ step: user.step });
  for (const user of starts)
    for (const vmid of serversOfUser(served, user.vmid))
      for (const server of starts)
        if (server.vmid === vmid && server.step < user.step) order[user.step]?.push({ step: server.step });
  return order;
}

/** Returns whether the last of these steps starts a guest, and an earlier one starts a server of its storages. */
export async function followsServerStart(
  steps: readonly OperationStep[],
  probe: ClusterProbe,
): Promise<boolean> {
  const last = steps.at(-1);
  if (last?.operation !== 'start' || last.vmid === undefined) return false;
  const servers = serversOfUser(await probe.servedStorages(), last.vmid);
  return steps.some(({ operation, vmid = 0 }) => operation === 'start' && servers.includes(vmid));
}

/** Waits while a storage of a guest is inactive, and the guest that serves it has only just started. */
export async function waitForServedStorages(
  vmid: number,
  api: ClusterApi,
  clock: Clock,
  isCanceled: () => Promise<boolean>,
): Promise<void> {
  const needed = (api.knownServedStorages?.() ?? []).filter(({ users }) => users.includes(vmid));
  const deadlineMs = clock.monotonicMs() + maxBootMs;
  for (const { storage, vmid: server } of needed)
    while (
      clock.monotonicMs() < deadlineMs &&
      (await orNull(isBooting(new ClusterProbe(api), server, storage, vmid))) &&
      !(await isCanceled())
    )
      await delay(clock, recheckMs);
}

async function isBooting(
  probe: ClusterProbe,
  serverVmid: number,
  storage: string,
  userVmid: number,
): Promise<boolean> {
  const { guests } = await probe.facts();
  const server = guests.get(serverVmid);
  const node = guests.get(userVmid)?.node;
  if (server?.node == null || node == null) return false;
  const { status, uptime } = await probe.guestStatus(server.node, server.kind, server.vmid);
  if (status !== 'running' || (uptime ?? 0) * 1000 > maxBootMs) return false;
  return (await probe.isStorageActive(node, storage)) !== true;
}
