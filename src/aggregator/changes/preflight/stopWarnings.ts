import { forEachBounded } from '../../../base/forEachBounded.ts';
import { guestLabel } from '../../../contract/guestName.ts';
import { obstaclesByGuest } from '../../../contract/model/guests/startObstacle.ts';
import { type Effect, endsGuestProcess } from '../../../contract/operate/effects.ts';
import { describeStop, losesDataAtStop } from '../../../ha/localResources/checkObstacles.ts';
import { orNull } from '../../../http/orNull.ts';
import type { GuestAddress } from '../../../pve/api/paths.ts';
import type { ClusterProbe } from '../probe/clusterProbe.ts';
import { readObstacles } from '../probe/readObstacles.ts';

/** Why a running guest should not be stopped. */
export interface StopWarning {
  readonly vmid: number;
  readonly text: string;
  /** Whether the guest may hold the last copy of a disk. */
  readonly losesData: boolean;
}

/** The guest or node of a change. */
interface StoppedSubject {
  readonly kind: GuestAddress['kind'] | null;
  readonly vmid: number | null;
  readonly node: string | null;
  readonly name?: string | null;
}

const maxConcurrentReads = 4;

/** Returns a warning for each of these running guests that could not start again, with the worst first. */
export async function stopWarnings(
  probe: ClusterProbe,
  guests: readonly (GuestAddress & { readonly name: string | null })[],
): Promise<StopWarning[]> {
  const warnings: StopWarning[] = [];
  await forEachBounded(guests, maxConcurrentReads, async (guest) => {
    const live = await orNull(readObstacles(probe, guest, { isRunning: true }));
    const certain = live?.certain ?? obstaclesByGuest(await probe.reportedObstacles()).get(guest.vmid) ?? [];
    const text = describeStop(guestLabel(guest), certain);
    if (text !== null) warnings.push({ vmid: guest.vmid, text, losesData: losesDataAtStop(certain) });
  });
  return warnings.sort((a, b) => Number(b.losesData) - Number(a.losesData) || a.vmid - b.vmid);
}

/** Returns the guests that may be running on a node. Rejects with `HttpFailure`. */
export async function readRunningGuests(probe: ClusterProbe, node: string) {
  return [...(await probe.facts()).guests.values()]
    .filter((guest) => guest.node === node && guest.status !== 'stopped')
    .map((guest) => ({ ...guest, node }));
}

/** Returns the {@link stopWarnings} of an online node's guests. Rejects with `HttpFailure`. */
export async function nodeStopWarnings(probe: ClusterProbe, node: string): Promise<StopWarning[]> {
  const isOnline = (await probe.facts()).nodes.some(({ name, online }) => name === node && online === true);
  return isOnline ? stopWarnings(probe, await readRunningGuests(probe, node)) : [];
}

/** Returns the {@link stopWarnings} of the guests that a change would stop. Rejects with `HttpFailure`. */
export async function effectStopWarnings(
  probe: ClusterProbe,
  effects: readonly Effect[],
  { kind, vmid, node, name = null }: StoppedSubject,
): Promise<StopWarning[]> {
  if (node === null) return [];
  if (effects.some((effect) => effect.kind === 'takeNodeAway')) return nodeStopWarnings(probe, node);
  if (kind === null || vmid === null || !endsGuestProcess(effects)) return [];
  const isOffline = (await probe.facts()).nodes.some((each) => each.name === node && each.online === false);
  if (isOffline || (await orNull(probe.guestStatus(node, kind, vmid)))?.status === 'stopped') return [];
  return stopWarnings(probe, [{ kind, vmid, node, name }]);
}
