import type { SettingChange } from '../../../../contract/model/history.ts';
import { guestPath } from '../../../../pve/api/paths.ts';
import { sendChange } from '../../execution/guestCalls/sendChange.ts';
import { parseTags, pendingTag } from '../../execution/guestCalls/tags.ts';
import { readGuestConfig } from '../../facts/cluster/clusterProbe.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';

/** Writes the pending-deletion tag to a guest's configuration. */

/** Maximum number of attempts when the configuration changes between reading and writing it. */
const maxAttempts = 3;

/**
 * Adds or removes the pending-deletion tag and keeps the guest's other tags. The digest makes Proxmox reject the
 * write after a concurrent change, in which case the configuration is read again. Rejects with `HttpFailure`.
 *
 * @param beforeWrite called once before the first write; if it rejects, nothing is written
 */
export async function setPendingTag(
  api: ClusterApi,
  node: string,
  kind: 'qemu' | 'lxc',
  vmid: number,
  shouldBeTagged: boolean,
  beforeWrite: (change: SettingChange) => Promise<void>,
): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    const { values, digest } = await readGuestConfig(api, node, kind, vmid);
    const tags = parseTags(values.tags ?? '');
    if (tags.includes(pendingTag) === shouldBeTagged) return;
    const desired = shouldBeTagged ? [...tags, pendingTag] : tags.filter((tag) => tag !== pendingTag);
    if (attempt === 1)
      await beforeWrite({ key: 'tags', before: values.tags ?? null, after: desired.join(';') || null });
    try {
      await sendChange(api, {
        method: 'PUT',
        path: `${guestPath(node, kind, vmid)}/config`,
        params: {
          ...(desired.length === 0 ? {} : { tags: desired.join(';') }),
          ...(digest === null ? {} : { digest }),
        },
        cleared: desired.length === 0 ? ['tags'] : [],
      });
      return;
    } catch (error) {
      if (attempt >= maxAttempts) throw error;
    }
  }
}
