import { parseTags } from '../../execution/guestCalls/tags.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { blocked, type CheckResult } from '../findings/checkResult.ts';
import { preflightMessages } from './preflightMessages.ts';

/**
 * Checks that the token may add and remove these tags. The datacenter options reserve registered tags for
 * administrators, and may restrict the others to a list. Rejects with `HttpFailure` when the options cannot be read.
 *
 * @param before the guest's current tags, in Proxmox syntax
 * @param after the desired tags; `undefined` leaves them unchanged
 */
export async function tagFindings(
  before: string | undefined,
  after: string | number | undefined,
  probe: Pick<ClusterProbe, 'tagRules'>,
): Promise<CheckResult[]> {
  if (after === undefined) return [];
  const current = parseTags(before ?? '');
  const desired = parseTags(String(after));
  const changed = [
    ...current.filter((tag) => !desired.includes(tag)),
    ...desired.filter((tag) => !current.includes(tag)),
  ];
  if (changed.length === 0) return [];
  const { allowsAnyTag, registered, allowed, isAdministrator } = await probe.tagRules();
  const forbidden = isAdministrator
    ? []
    : changed.filter((tag) => !allowed.has(tag) && (!allowsAnyTag || registered.has(tag)));
  return forbidden.length === 0
    ? []
    : [blocked('tag_not_allowed', preflightMessages.tagNotAllowed({ tags: forbidden.join(', ') }), 'tags')];
}
