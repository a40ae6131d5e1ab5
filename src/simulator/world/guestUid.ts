import { createHash } from 'node:crypto';
import type { SimCluster, SimGuest } from './model.ts';
import { parseOptions } from './propertyString.ts';
import { isAtLeast } from './release.ts';

/** The identities that Proxmox VE 9.3 gives to guests and clusters. */

/** The members of a guest's `meta` setting that identify it. */
export interface Registration {
  readonly uid: string;
  /** When the guest got that `uid` in its cluster, in epoch milliseconds. */
  readonly rtime: number;
}

/** Whether a cluster gives its guests a `uid`. */
export function hasUids({ release }: SimCluster): boolean {
  return isAtLeast(release, '9.3');
}

/** Returns 20 characters of base32 that depend only on the seed. */
export function uidFrom(seed: string): string {
  const bytes = [...createHash('sha1').update(seed).digest()];
  return bytes.map((byte) => 'abcdefghijklmnopqrstuvwxyz234567'[byte % 32]).join('');
}

/** Returns the identity in a configuration, if it has one. */
export function registrationIn(config: ReadonlyMap<string, string>): Registration | undefined {
  const meta = parseOptions(config.get('meta') ?? '', 'ctime');
  const uid = meta.get('uid');
  return uid === undefined ? undefined : { uid, rtime: Number(meta.get('rtime')) };
}

/** Replaces the identity in a configuration, or removes it. The other members of `meta` stay. */
export function setRegistration(config: Map<string, string>, registration: Registration | undefined): void {
  const members = (config.get('meta') ?? '')
    .split(',')
    .filter((member) => !/^(?:uid=|rtime=|$)/.test(member));
  if (registration !== undefined) members.push(`rtime=${registration.rtime}`, `uid=${registration.uid}`);
  if (members.length > 0) config.set('meta', members.join(','));
  else config.delete('meta');
}

/** Gives a guest an identity unless it has one, as each write of its configuration does. */
export function register(cluster: SimCluster, guest: SimGuest, nowMs: number): void {
  if (hasUids(cluster) && registrationIn(guest.config) === undefined)
    setRegistration(guest.config, {
      uid: uidFrom(`${guest.identity}/${guest.vmid}/${nowMs}`),
      rtime: Math.floor(nowMs),
    });
}

/** Gives a restored guest the `uid` of its backup, unless another guest of the cluster has that. */
export function adoptUid(cluster: SimCluster, guest: SimGuest, uid: string, nowMs: number): void {
  const isInUse = [...cluster.guests.values()].some(({ config }) => registrationIn(config)?.uid === uid);
  if (!isInUse) setRegistration(guest.config, { uid, rtime: Math.floor(nowMs) });
}
