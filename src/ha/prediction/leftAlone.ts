import type { ClusterPicture } from './clusterPicture.ts';
import { sidOf } from './guestIds.ts';

/** States in which the manager does not recover a resource, whatever becomes of its node (Proxmox HA manager, fencing). */
const reasons: ReadonlyMap<string | null, string> = new Map([
  ['error', 'HA gave up on it, so nobody starts it elsewhere.'],
  ['freeze', 'HA has frozen it, so nobody starts it elsewhere.'],
]);

/** Running resources that HA would start nowhere else, by id, with the reason. */
export function leftAlone({
  resources,
  guests,
}: Pick<ClusterPicture, 'resources' | 'guests'>): ReadonlyMap<string, string> {
  const found = new Map(
    resources.flatMap(({ sid, crmState }) => {
      const why = reasons.get(crmState);
      return why === undefined ? [] : [[sid, why] as const];
    }),
  );
  if (found.size === 0) return found;
  const running = new Set(guests.filter(({ status }) => status === 'running').map(sidOf));
  return new Map([...found].filter(([sid]) => running.has(sid)));
}
