import { parseDisks } from '../../../../base/guestDisk.ts';
import type { PveParams } from '../../../../pve/pveClient.ts';
import { sourceOf } from './devices.ts';

/** One call that changes Proxmox. */
export interface PreparedCall {
  readonly method: 'POST' | 'PUT';
  readonly path: string;
  readonly params: PveParams;
  /** The parameter that gets the entry's secret when the call is sent. Until then, it is empty. */
  readonly secretParameter?: 'password' | 'cipassword';
  /** For a call that only ever follows a creation, the key that it adds to the configuration, or the drive that it removes. */
  readonly completes?: 'cipassword' | 'template' | 'cloudInitDrive';
  /** Settings to remove. They are never part of `params`. */
  readonly cleared?: readonly string[];
  /** Those of `cleared` that a container has only as pending values, which `delete` would keep. */
  readonly reverted?: readonly string[];
  /**
   * The existing settings that the call uses, for the privilege check: the whole configuration of a cloned template,
   * the disk being resized, or the network devices being replaced.
   */
  readonly existingConfig?: Readonly<Record<string, string>>;
}

/** Returns whether a call creates or clones a guest. */
export function createsGuest({ method, path, completes }: PreparedCall): boolean {
  return method === 'POST' && !path.endsWith('/config') && completes === undefined;
}

/** Returns the method for a configuration call. Allocating a disk can take minutes, and only VMs have a task for it. */
export function configMethod(kind: 'qemu' | 'lxc', params: PveParams): PreparedCall['method'] {
  const allocates = parseDisks(params).some(({ volume }) =>
    ['new', 'cloudinit'].includes(sourceOf(volume)?.kind ?? ''),
  );
  return kind === 'qemu' && allocates ? 'POST' : 'PUT';
}

/** Returns the settings that a call changes. */
export function changedKeysOf({ path, params, cleared = [], completes }: PreparedCall): string[] {
  if (completes !== undefined) return [completes];
  return path.endsWith('/resize')
    ? [String(params.disk)]
    : [...Object.keys(params).filter((key) => key !== 'digest'), ...cleared];
}
