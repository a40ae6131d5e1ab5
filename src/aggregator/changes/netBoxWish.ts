import type { IntentDiff } from '../../contract/intent/diff.ts';
import { isOwnTag } from '../../netbox/sharedObjects.ts';

/** Below this a sum of disks is one of NetBox before 4.1, which counted in GB. */
const leastMb = 1_000;

/** Says how a guest was made. NetBox's plugin repeats it with every change, long after it had its effect. */
const ofCreation = ['iso', 'ostemplate', 'rootfs', 'storage', 'template_vmid'];

/**
 * A change as NetBox's plugin means it. Its `disk_gb` is the sum of the guest's virtual disks in the unit of NetBox, which is MB,
 * and its tags have the names that people gave them there. With every change it repeats what the sync wrote into NetBox: the
 * name there, the processors of all sockets, the first line of the notes, and tags of its own.
 */
export function asNetBoxMeans(diff: IntentDiff): IntentDiff {
  const { disk_gb: total, tags, ...rest } = diff.payload ?? {};
  const payload: Record<string, unknown> = { ...rest };
  if (Array.isArray(tags))
    payload.tags = [...new Set(tags.map((tag) => (typeof tag === 'string' ? proxmoxTag(tag) : tag)))];
  if (diff.op === 'create' && Array.isArray(payload.tags))
    payload.tags = payload.tags.filter((tag) => !(typeof tag === 'string' && isOwnTag(tag)));
  if (typeof total === 'number') {
    const totalMb = total < leastMb ? total * 1024 : total;
    const isMadeNew =
      diff.op === 'create' && (rest.template_vmid ?? diff.proxmox_template_vmid ?? null) === null;
    if (isMadeNew) payload.disk_gb = gibOfMb(totalMb);
    else payload.disk_total_mb = totalMb;
  }
  if (diff.op === 'create') return { ...diff, payload };
  const { name, hostname, ...unnamed } = payload;
  // A guest that goes is known by its number.
  if (diff.op === 'delete') return { ...diff, name: null, payload: unnamed };
  const called = name ?? hostname ?? diff.name ?? null;
  if (called !== null) unnamed.netbox_name = called;
  for (const field of ofCreation) delete unnamed[field];
  for (const [field, meant] of [
    ['cores', 'cpu_total'],
    ['description', 'notes_title'],
    ['tags', 'netbox_tags'],
  ] as const) {
    if (unnamed[field] !== undefined) unnamed[meant] = unnamed[field];
    delete unnamed[field];
  }
  return {
    ...diff,
    name: null,
    proxmox_storage: null,
    proxmox_iso: null,
    proxmox_template_vmid: null,
    payload: unnamed,
  };
}

/** Whole GiB that people mean by MB: 32,000 and 32,768 are both 32. */
export function gibOfMb(totalMb: number): number {
  return totalMb % 1000 === 0 && totalMb % 1024 !== 0 ? totalMb / 1000 : Math.ceil(totalMb / 1024);
}

/** NetBox takes blanks and any letter in the name of a tag, Proxmox takes neither. */
function proxmoxTag(name: string): string {
  return name
    .normalize('NFKD')
    .replace(/\p{M}/gu, '')
    .trim()
    .replace(/[^A-Za-z0-9_+.-]+/g, '-')
    .replace(/^[^A-Za-z0-9_]+/, '');
}
