import { forEachBounded } from '../../../../base/forEachBounded.ts';
import { plainText } from '../../../../base/text.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import { obstaclesByGuest } from '../../../../contract/model/guests/startObstacle.ts';
import { type Effect, endsGuestProcess } from '../../../../contract/operate/effects.ts';
import { worstFirst } from '../../../../contract/operate/finding.ts';
import { type ExplainedFinding, toGuestSubject } from '../../../../contract/operate/findingCatalog.ts';
import { toStopWarning } from '../../../../ha/localResources/stopWarning.ts';
import { orNull } from '../../../../http/orNull.ts';
import type { GuestAddress } from '../../../../pve/api/paths.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { readObstacles } from '../../facts/cluster/readObstacles.ts';
import { preflightMessages } from './preflightMessages.ts';

/** The guest or node of a change. */
export interface StoppedSubject {
  readonly kind: GuestAddress['kind'] | null;
  readonly vmid: number | null;
  readonly node: string | null;
  readonly name?: string | null;
}

const maxConcurrentReads = 4;
/** A boot removes the lock of a backup, a start resumes a hibernated VM, and a migrating guest is leaving. */
const harmlessLocks = ['backup', 'suspended', 'suspending', 'migrate'];

/** Returns a warning for each of these running guests that could not start again, with the worst first. */
export async function stopWarnings(
  probe: ClusterProbe,
  guests: readonly (GuestAddress & { readonly name: string | null })[],
): Promise<ExplainedFinding[]> {
  const warnings: ExplainedFinding[] = [];
  await forEachBounded(guests, maxConcurrentReads, async (guest) => {
    const live = await orNull(readObstacles(probe, guest, { isRunning: true }));
    const certain = live?.certain ?? obstaclesByGuest(await probe.reportedObstacles()).get(guest.vmid) ?? [];
    if (certain.length > 0 && !(await hasStopped(probe, guest)))
      warnings.push(...toStopWarning(guest, certain));
  });
  return worstFirst(warnings.sort((a, b) => (a.subject?.vmid ?? 0) - (b.subject?.vmid ?? 0)));
}

/** Asks the guest's node, because the cluster's list shows a stop several seconds late. */
async function hasStopped(probe: ClusterProbe, { node, kind, vmid }: GuestAddress): Promise<boolean> {
  return (await orNull(probe.guestStatus(node, kind, vmid)))?.status === 'stopped';
}

/** Returns the guests that may be running on a node. Rejects with `HttpFailure`. */
export async function readRunningGuests(probe: ClusterProbe, node: string) {
  return [...(await probe.facts()).guests.values()]
    .filter((guest) => guest.node === node && guest.status !== 'stopped')
    .map((guest) => ({ ...guest, node }));
}

/** Returns the {@link stopWarnings} of an online node's guests. Rejects with `HttpFailure`. */
export async function nodeStopWarnings(probe: ClusterProbe, node: string): Promise<ExplainedFinding[]> {
  const isOnline = (await probe.facts()).nodes.some(({ name, online }) => name === node && online === true);
  const running = isOnline ? await readRunningGuests(probe, node) : [];
  const locked = running.flatMap((guest) =>
    guest.lock === null || harmlessLocks.includes(guest.lock)
      ? []
      : {
          ...preflightMessages.lockedAtBoot.finding({
            guest: guestLabel(guest),
            lock: plainText(guest.lock, 40),
          }),
          subject: toGuestSubject(guest),
        },
  );
  return [...(await stopWarnings(probe, running)), ...locked];
}

/** Returns the {@link stopWarnings} of the guests that a change would stop. Rejects with `HttpFailure`. */
export async function effectStopWarnings(
  probe: ClusterProbe,
  effects: readonly Effect[],
  { kind, vmid, node, name = null }: StoppedSubject,
): Promise<ExplainedFinding[]> {
  if (node === null) return [];
  if (effects.some((effect) => effect.kind === 'takeNodeAway')) return nodeStopWarnings(probe, node);
  if (kind === null || vmid === null || !endsGuestProcess(effects)) return [];
  const isOffline = (await orNull(probe.facts()))?.nodes.some(
    (each) => each.name === node && each.online === false,
  );
  const guest = { kind, vmid, node, name };
  return isOffline === true || (await hasStopped(probe, guest)) ? [] : stopWarnings(probe, [guest]);
}
