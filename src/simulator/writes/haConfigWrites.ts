import { PveError } from '../pveError.ts';
import { type RequestState, type SimCluster, type SimGuest, sidOf } from '../world/model.ts';
import type { WriteContext } from './writeContext.ts';

/** Adds guests to the simulated HA configuration and removes them. */

/** Throws 500 if the HA configuration cannot be locked. */
export function requireHaLock({ view }: WriteContext, prefix: string): void {
  if (!view.quorate) throw new PveError(500, `${prefix}cfs-lock 'domain-ha' error: no quorum!\n`);
}

/** Adds a guest to HA, or sets the requested state of an existing resource. */
export function addToHa(cluster: SimCluster, guest: SimGuest, state: RequestState): void {
  const sid = sidOf(guest);
  const existing = cluster.store.resources.get(sid);
  if (existing === undefined) cluster.store.resources.set(sid, { sid, state });
  else existing.state = state;
}

/** Removes a resource from HA and, on versions with rules, from the rules that name it. */
export function removeFromHa(cluster: SimCluster, sid: string, purge: boolean): void {
  cluster.store.resources.delete(sid);
  if (!purge || !cluster.release.haRules) return;
  for (const [name, rule] of cluster.store.rules) {
    if (!rule.resources.includes(sid)) continue;
    const resources = rule.resources.filter((other) => other !== sid);
    if (resources.length === 0) cluster.store.rules.delete(name);
    else cluster.store.rules.set(name, { ...rule, resources });
  }
}
