import type { PlanFinding } from '../../../contract/intent/plan.ts';
import { tagsIn } from '../guest/tags.ts';
import { blocked } from '../preflight/findings.ts';
import type { ClusterProbe } from '../probe/clusterProbe.ts';

/**
 * Whether the token may set and remove these tags: the options of the datacenter keep registered ones to administrators, and may
 * allow others only from a list. Rejects with `HttpFailure` when they cannot be read.
 *
 * @param before tags of the guest, as Proxmox writes them
 * @param after tags that it is to have; `undefined` leaves them alone
 */
export async function tagFindings(
  before: string | undefined,
  after: string | number | undefined,
  probe: Pick<ClusterProbe, 'tagRules'>,
): Promise<PlanFinding[]> {
  if (after === undefined) return [];
  const now = tagsIn(before ?? '');
  const wanted = tagsIn(String(after));
  const changed = [
    ...now.filter((tag) => !wanted.includes(tag)),
    ...wanted.filter((tag) => !now.includes(tag)),
  ];
  if (changed.length === 0) return [];
  const { isFree, registered, allowed, isAdministrator } = await probe.tagRules();
  const kept = isAdministrator
    ? []
    : changed.filter((tag) => !allowed.has(tag) && (!isFree || registered.has(tag)));
  return kept.length === 0
    ? []
    : [
        blocked(
          'tag_not_allowed',
          `The datacenter's options let this token neither set nor remove ${kept.join(', ')}. Choose other tags, or have them allowed there.`,
          'tags',
        ),
      ];
}
