import { comparedCpuFeatures } from '../../../base/cpuModels.ts';
import { knownWords } from './knownWords.ts';

const words: ReadonlySet<string> = new Set([...knownWords.split(/\s+/), ...comparedCpuFeatures]);

/** The names that Linux, ZFS and Proxmox give to devices. `enx…` is missing because it contains a MAC address. */
const devicePattern =
  /^(?:(?:scsi|virtio|ide|sata|efidisk|tpmstate|mp|unused|net|hostpci|usb|serial|virtiofs|vmbr|bond|eth|en[os]|nic|vlan|loop|lun|part|raidz|draid|md|zd)\d{1,4}|[sv]d[a-z]\d{0,2}|nvme\d{1,2}n\d{1,2}(?:p\d{1,2})?|enp\d{1,3}s\d{1,2}(?:f\d)?)$/;

/** A number with an optional unit, the middle of an ISO time, or a raw SMART value. */
const numberPattern = /^(?:\d{1,15}(?:[kmgtp]i?b?|[bdhsz]|ms)?|\d\dt\d\d|0x[\da-f]{1,12})$/;

/** An address that was written with hyphens, or a similar list of numbers. */
const numberListPattern =
  /(?:^|[-_])\d{1,3}(?:-\d{1,3}){3}(?!\d)|^\d{3,}-\d{3,}|^(?:ata|scsi|nvme|usb|wwn)-.*\d{4}/;

/** Whether a word is made only of Proxmox's own terms and numbers, such as `vm-100-disk-0`. */
export function isKnownWord(word: string): boolean {
  const lower = word.toLowerCase();
  return (
    !numberListPattern.test(lower) && hasOnlyParts(lower, (part) => isTerm(part) || numberPattern.test(part))
  );
}

/** Whether a lowercase name, such as `local-zfs`, must be kept because Proxmox's own texts could contain it. */
export function isGenericName(name: string): boolean {
  return hasOnlyParts(name, isTerm) || /^(?:disk|mirror)-\d$/.test(name);
}

function isTerm(part: string): boolean {
  return part === '' || words.has(part) || devicePattern.test(part);
}

function hasOnlyParts(word: string, isAllowed: (part: string) => boolean): boolean {
  return words.has(word) || word.split(/[-_]/).every(isAllowed);
}
