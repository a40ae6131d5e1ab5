import type { ClusterSnapshot } from './clusterSnapshot.ts';
import { sidOf } from './guestIds.ts';
import { predictionMessages } from './predictionMessages.ts';

/** Finds the running resources that HA would not recover. */

/** States in which HA does not recover a resource after a node failure (Proxmox HA manager, fencing). */
const reasons: ReadonlyMap<string | null, string> = new Map([
  ['error', predictionMessages.errorNotRecovered()],
  ['freeze', predictionMessages.frozenNotRecovered()],
]);

/** Returns the running resources that HA would not recover, as a map from ID to reason. */
export function findUnrecoverableResources({
  resources,
  guests,
}: Pick<ClusterSnapshot, 'resources' | 'guests'>): ReadonlyMap<string, string> {
  const reasonBySid = new Map(
    resources.flatMap(({ sid, crmState }) => {
      const reason = reasons.get(crmState);
      return reason === undefined ? [] : [[sid, reason] as const];
    }),
  );
  if (reasonBySid.size === 0) return reasonBySid;
  const running = new Set(guests.filter(({ status }) => status === 'running').map(sidOf));
  return new Map([...reasonBySid].filter(([sid]) => running.has(sid)));
}
