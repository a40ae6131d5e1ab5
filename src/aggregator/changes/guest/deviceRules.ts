import type { ReadDiff } from '../../../contract/intent/diff.ts';
import type { PlanFinding } from '../../../contract/intent/plan.ts';
import { optionForms } from './deviceOptions.ts';
import type { WantedDevice } from './devices.ts';
import { wantedDisks, wantedNics, wantedRoot } from './guestParams.ts';
import { nicModels } from './mergeDevice.ts';

type Kind = 'qemu' | 'lxc';

/** How many devices of a bus Proxmox has, by their names (configuration schema of QEMU guests and of containers). */
const disks: Readonly<Record<Kind, Readonly<Record<string, number>>>> = {
  qemu: { scsi: 31, virtio: 16, ide: 4, sata: 6, efidisk: 1, tpmstate: 1 },
  lxc: { mp: 256 },
};
const nicCount = 32;

/** Whether this is the name of a disk in Proxmox, as `scsi0` or `rootfs`. */
export function isDiskKey(kind: Kind, key: string): boolean {
  return (kind === 'lxc' && key === 'rootfs') || isNumbered(disks[kind], key);
}

/** Whether this is the name of a network card in Proxmox, as `net0`. */
export function isNicKey(key: string): boolean {
  return isNumbered({ net: nicCount }, key);
}

function isNumbered(counts: Readonly<Record<string, number>>, key: string): boolean {
  const match = /^([a-z]+)(0|[1-9]\d*)$/.exec(key);
  return (
    match !== null &&
    Object.hasOwn(counts, match[1] ?? '') &&
    Number(match[2]) < (counts[match[1] ?? ''] ?? 0)
  );
}

/**
 * What is wrong with the disks and cards of a payload. A device's name becomes the name of a Proxmox parameter, so it is
 * judged after it was settled, whichever field of the entry it came from: anything but a device would reach every setting
 * of a guest, `delete` among them.
 */
export function deviceFindings({ kind, payload }: Pick<ReadDiff, 'kind' | 'payload'>): PlanFinding[] {
  const findings: PlanFinding[] = [];
  const blocked = (code: string, message: string, field: string): void => {
    findings.push({ code, verdict: 'blocked', message, field });
  };
  const seen = new Set<string>();
  if (payload.iso !== undefined && kind === 'qemu') seen.add('ide2');
  const judge = ({ key, value, ignored }: WantedDevice, field: 'disks' | 'nics'): void => {
    if (field === 'disks' ? !isDiskKey(kind, key) : !isNicKey(key)) {
      blocked(
        'device_not_offered',
        `${shown(key)} is no ${field === 'nics' ? 'network card' : kind === 'qemu' ? 'disk of a virtual machine' : 'volume of a container'}. Name one such as ${example(kind, field)}.`,
        field,
      );
      return;
    }
    if (seen.has(key)) blocked('device_twice', `${key} is given twice. Keep one of them.`, field);
    seen.add(key);
    const forms = optionForms(kind, key);
    for (const name of ignored)
      blocked(
        'field_not_applied',
        `${key}: ${shown(name)} has no effect beside the rest. Leave it out.`,
        field,
      );
    const given = new Set<string>();
    for (const [index, part] of value.split(',').entries()) {
      const equals = part.indexOf('=');
      const name = equals > 0 ? part.slice(0, equals) : part;
      const form = Object.hasOwn(forms, name) ? forms[name] : undefined;
      if (equals <= 0) {
        // Only the first part goes without a name: the volume of a disk, the model of a virtual machine's card.
        if (index === 0 && kind === 'qemu' && field === 'nics' && part !== '' && !nicModels.includes(part))
          blocked(
            'device_option_unknown',
            `${key}: ${shown(part)} is no model of a card. Use one of ${nicModels.join(', ')}.`,
            field,
          );
        else if ((index > 0 || (kind === 'lxc' && field === 'nics')) && value !== '')
          blocked('device_option_unknown', `${key}: ${shown(part)} is no option. Write name=value.`, field);
      } else if (form === undefined)
        blocked('device_option_unknown', `${key} has no option ${shown(name)} that can be set here.`, field);
      else if (equals === part.length - 1)
        blocked('device_option_invalid', `${key}: ${name} is empty. Give it a value or leave it out.`, field);
      else if (!form.takes(part.slice(equals + 1)))
        blocked(
          'device_option_invalid',
          `${key}: ${shown(part)} does not fit. ${name} is ${form.expected}.`,
          field,
        );
      for (const meant of meantBy(name, equals > 0, field)) {
        if (given.has(meant))
          blocked('device_option_unknown', `${key}: ${meant} is given twice. Keep one of them.`, field);
        given.add(meant);
      }
    }
  };
  const root = kind === 'lxc' ? wantedRoot(payload) : null;
  if (root !== null) judge(root, 'disks');
  for (const disk of wantedDisks(kind, payload)) judge(disk, 'disks');
  for (const nic of wantedNics(payload)) judge(nic, 'nics');
  return findings;
}

/** Options that a part of a value sets: `virtio=MAC` is the model and the address. */
function meantBy(name: string, isNamed: boolean, field: 'disks' | 'nics'): readonly string[] {
  if (field === 'disks') return [!isNamed || name === 'file' ? 'volume' : name];
  if (!nicModels.includes(name)) return [name];
  return isNamed ? ['model', 'macaddr'] : ['model'];
}

function example(kind: Kind, field: 'disks' | 'nics'): string {
  return field === 'nics' ? 'net0' : kind === 'qemu' ? 'scsi0' : 'mp0';
}

/** What somebody wrote, short enough for a sentence. */
function shown(text: string): string {
  return text.length <= 40 ? text : `${text.slice(0, 39)}…`;
}
