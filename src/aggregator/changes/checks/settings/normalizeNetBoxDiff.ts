import type { IntentDiff } from '../../../../contract/intent/diff.ts';
import { isSyncTag } from '../../../../netbox/desired/sharedObjects.ts';

/** Translates the diffs that the NetBox plugin sends into the aggregator's own payload fields. */

/** Totals below this value are treated as GB, the unit that NetBox used before 4.1. */
const minTotalMb = 1_000;

/** Fields that apply only to a creation. The NetBox plugin repeats them with every later change. */
const creationOnlyFields = ['iso', 'ostemplate', 'rootfs', 'storage', 'template_vmid'];

/**
 * Normalizes a diff from the NetBox plugin. Its `disk_gb` is the total size of the guest's virtual disks in MB, and
 * its tags are free-form NetBox names. With every change, the plugin also repeats what the sync wrote to NetBox: the
 * NetBox name, the total vCPU count, the first line of the notes, and the sync's own tags.
 */
export function normalizeNetBoxDiff(diff: IntentDiff): IntentDiff {
  const { disk_gb: total, tags, ...rest } = diff.payload ?? {};
  const payload: Record<string, unknown> = { ...rest };
  if (Array.isArray(tags))
    payload.tags = [...new Set(tags.map((tag) => (typeof tag === 'string' ? proxmoxTag(tag) : tag)))];
  if (diff.op === 'create' && Array.isArray(payload.tags))
    payload.tags = payload.tags.filter((tag) => !(typeof tag === 'string' && isSyncTag(tag)));
  if (typeof total === 'number') {
    const totalMb = total < minTotalMb ? total * 1024 : total;
    const isFromScratch =
      diff.op === 'create' && (rest.template_vmid ?? diff.proxmox_template_vmid ?? null) === null;
    if (isFromScratch) payload.disk_gb = mbToGib(totalMb);
    else payload.disk_total_mb = totalMb;
  }
  if (diff.op === 'create') return { ...diff, payload };
  const { name, hostname, ...remaining } = payload;
  // A deletion identifies its guest by VMID alone.
  if (diff.op === 'delete') return { ...diff, name: null, payload: remaining };
  const netBoxName = name ?? hostname ?? diff.name ?? null;
  if (netBoxName !== null) remaining.netbox_name = netBoxName;
  for (const field of creationOnlyFields) delete remaining[field];
  for (const [field, netBoxField] of [
    ['cores', 'cpu_total'],
    ['description', 'notes_title'],
    ['tags', 'netbox_tags'],
  ] as const) {
    if (remaining[field] !== undefined) remaining[netBoxField] = remaining[field];
    delete remaining[field];
  }
  return {
    ...diff,
    name: null,
    proxmox_storage: null,
    proxmox_iso: null,
    proxmox_template_vmid: null,
    payload: remaining,
  };
}

/** Converts MB to the whole GiB that the user most likely meant: both 32,000 and 32,768 give 32. */
export function mbToGib(totalMb: number): number {
  return totalMb % 1000 === 0 && totalMb % 1024 !== 0 ? totalMb / 1000 : Math.ceil(totalMb / 1024);
}

/** Converts a NetBox tag name, which may contain spaces and any letter, to a valid Proxmox tag. */
export function proxmoxTag(name: string): string {
  return name
    .normalize('NFKD')
    .replace(/\p{M}/gu, '')
    .trim()
    .replace(/[^A-Za-z0-9_+.-]+/g, '-')
    .replace(/^[^A-Za-z0-9_]+/, '');
}
