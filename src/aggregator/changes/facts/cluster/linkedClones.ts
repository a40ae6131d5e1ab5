import { volumesOf } from '../../../../base/guestDisk.ts';
import { parseVolumeId } from '../../../../base/volumeId.ts';
import { guestLabel, type NamedGuest } from '../../../../contract/guestName.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import { changeServiceMessages } from '../changeServiceMessages.ts';
import type { ClusterApi } from '../clusterAccess.ts';

/** Finds the linked clones that prevent the deletion of a template. */

/** A template and its configuration. */
export interface TemplateDisks {
  readonly vmid: number;
  readonly kind: 'qemu' | 'lxc';
  readonly node: string;
  readonly config: Readonly<Record<string, string>>;
}

/**
 * Returns the VMIDs of a template's linked clones, whose volume names include the base volume. Clones that the token
 * cannot see are not included.
 */
export async function linkedClones(
  api: ClusterApi,
  { vmid, kind, node, config }: TemplateDisks,
): Promise<readonly number[]> {
  const storages = config.template === '1' ? new Set(volumesOf(config).map(({ storage }) => storage)) : [];
  const found = new Set<number>();
  for (const storage of storages)
    try {
      const content = kind === 'lxc' ? 'rootdir' : 'images';
      const { rows } = await pveApi.storageContent.read(api, { node, storage, content });
      for (const { volid } of rows) {
        const id = parseVolumeId(volid);
        if (id?.base?.owner === vmid && id.owner !== null) found.add(id.owner);
      }
    } catch (error) {
      if (!(error instanceof HttpFailure)) throw error;
      // Ignoring the error is safe, because Proxmox also checks for linked clones before it removes anything.
    }
  return [...found].sort((a, b) => a - b);
}

/** Explains that a template cannot be deleted while it has linked clones. */
export function linkedClonesText(template: NamedGuest, clones: readonly number[]): string {
  return changeServiceMessages.templateHasClones({ guest: guestLabel(template), clones: clones.join(', ') });
}
