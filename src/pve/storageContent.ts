import { pveText } from './values.ts';

/** Decides what a storage may hold. */

/**
 * Since Proxmox VE 9.3, a storage can allow a volume type instead of `images` or `rootdir`. The third type, `vm-state`,
 * allows no disks.
 */
const diskContents = new Map([
  ['vm-vol', 'images'],
  ['ct-vol', 'rootdir'],
]);

/**
 * Completes a comma-separated list of content types, so that it has `images` if the storage takes the disks of VMs, and
 * `rootdir` if it takes the volumes of containers. Proxmox lists volumes under those two names on every version.
 */
export function withDiskContents(content: string | null): string | null {
  if (content === null || !content.includes('-vol')) return content;
  const types = content.split(',');
  return [...new Set([...types, ...types.flatMap((type) => diskContents.get(type) ?? [])])].join();
}

/** Returns whether a storage takes the volume of a setting, which has the content type `needed`. */
export function takesVolume(content: readonly string[], needed: string, key: string): boolean {
  return content.includes(needed) || (key === 'vmstate' && content.includes('vm-state'));
}

/** The content types of a storage, after {@link withDiskContents}. */
export const pveContent = pveText.transform(withDiskContents);
