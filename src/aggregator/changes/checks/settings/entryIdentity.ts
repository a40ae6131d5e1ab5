import { parseGuestConfig } from '../../../../pve/guestConfig.ts';
import { type GuestIdentity, toGuestIdentity, withoutUid } from '../../../../pve/guestIdentity.ts';
import type { RawRow } from '../../../../pve/values.ts';
import { relateGuests } from '../../../collect/vmids/relateGuests.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { readTaskHistory } from '../../facts/cluster/taskHistory.ts';

/** Decides whether the guest that has an entry's VMID is the guest that the entry means. */

/** Returns the strongest `identity` that a guest's settings allow. A restore or a rollback keeps it. */
export function identityFieldOf(settings: RawRow): string {
  return toField(toGuestIdentity(parseGuestConfig(settings)));
}

/** Like {@link identityFieldOf}, without a `uid` that an earlier guest had. Rejects with `HttpFailure`. */
export async function readIdentityField(
  probe: ClusterProbe,
  vmid: number,
  settings: RawRow,
): Promise<string> {
  const identity = toGuestIdentity(parseGuestConfig(settings));
  return toField((await hasInheritedUid(probe, vmid, identity)) ? withoutUid(identity) : identity);
}

/** Like {@link hasIdentity}, but a `uid` that an earlier guest had still means that one. Rejects with `HttpFailure`. */
export async function isGuestWithIdentity(
  probe: ClusterProbe,
  vmid: number,
  settings: RawRow,
  identity: string,
): Promise<boolean> {
  if (!hasIdentity(settings, identity)) return false;
  return (
    !/^uid=/i.test(identity) ||
    !(await hasInheritedUid(probe, vmid, toGuestIdentity(parseGuestConfig(settings))))
  );
}

/** An overwrite keeps the `uid`, even with another guest's backup. */
async function hasInheritedUid(probe: ClusterProbe, vmid: number, identity: GuestIdentity): Promise<boolean> {
  if (identity.uid === undefined) return false;
  const timeline = (await readTaskHistory(probe)).timelines.of(vmid);
  return timeline.periods.some(({ end }) => {
    if (end?.type !== 'restored' || end.guest?.uid !== identity.uid) return false;
    const past = { timeline, atSeconds: end.atSeconds, identity: end.guest ?? null, origin: 'own' } as const;
    return relateGuests(past, { timeline, identity }) === 'other';
  });
}

function toField({ uid, uuid, macs, name }: GuestIdentity): string {
  if (uid !== undefined) return `uid=${uid}`;
  if (uuid !== null) return `uuid=${uuid}`;
  return macs[0] === undefined ? `name=${name ?? ''}` : `mac=${macs[0]}`;
}

/** Returns whether a guest's settings match an `identity`. */
export function hasIdentity(settings: RawRow, identity: string): boolean {
  const { uid, uuid, macs, name } = toGuestIdentity(parseGuestConfig(settings));
  const candidates = [
    `name=${name ?? ''}`,
    ...macs.map((mac) => `mac=${mac}`),
    ...(uuid === null ? [] : [`uuid=${uuid}`]),
    ...(uid === undefined ? [] : [`uid=${uid}`]),
  ];
  return candidates.some((candidate) => candidate.toLowerCase() === identity.toLowerCase());
}
