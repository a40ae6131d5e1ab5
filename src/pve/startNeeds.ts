import { isOnStorage } from '../base/guestDisk.ts';
import { parseVolumeId } from '../base/volumeId.ts';
import { parseGuestConfig } from './guestConfig.ts';
import { parseLocalResources, scriptVolumes } from './localResources.ts';
import { isJsonObject, readFlag } from './values.ts';

/** Lists what Proxmox looks up when it starts a guest. */

/** A volume, bridge, resource mapping or number of vCPUs that a setting names. */
export interface StartNeed {
  /** `cloudInit` needs only its storage, because each start creates the volume anew. */
  readonly type: 'disk' | 'cloudInit' | 'image' | 'script' | 'bridge' | 'mapping' | 'vcpus';
  readonly key: string;
  /** The volume ID, the name of the bridge or mapping, or the number. */
  readonly name: string;
}

/** What a guest needs to start. */
export interface StartNeeds {
  readonly needs: readonly StartNeed[];
  readonly startsOnBoot: boolean;
}

/** Returns the needs in a guest's configuration, sorted by key, or `null` if any part of it cannot be parsed. */
export function parseStartNeeds(kind: 'qemu' | 'lxc', config: unknown): StartNeeds | null {
  const resources = parseLocalResources(kind, config);
  if (resources === null || !isJsonObject(config)) return null;
  const { values, disks, nics } = parseGuestConfig(config);
  const attached = disks.filter(isOnStorage).filter(({ role }) => role !== 'unused');
  // Proxmox reads the snippets only to fill a cloud-init drive.
  const scriptKeys = [
    'hookscript',
    ...(attached.some(({ role }) => role === 'cloudInit') ? ['cicustom'] : []),
  ];
  const needs = [
    ...attached.map(({ key, role, volume: name }): StartNeed => {
      if (role === 'cloudInit') return { type: role, key, name };
      return { type: parseVolumeId(name)?.name.startsWith('iso/') ? 'image' : 'disk', key, name };
    }),
    ...scriptKeys.flatMap((key) =>
      scriptVolumes(values[key] ?? '').map((name): StartNeed => ({ type: 'script', key, name })),
    ),
    ...nics.flatMap(({ key, bridge: name }): StartNeed[] =>
      name === null ? [] : [{ type: 'bridge', key, name }],
    ),
    ...resources.hostDevices.flatMap(({ key, mapping: name }): StartNeed[] =>
      name === null ? [] : [{ type: 'mapping', key, name }],
    ),
  ];
  if (kind === 'qemu' && (resources.vcpus ?? 1) > 1)
    needs.push({ type: 'vcpus', key: 'cores', name: String(resources.vcpus) });
  return {
    needs: needs.sort((a, b) => (a.key < b.key ? -1 : Number(a.key > b.key))),
    startsOnBoot: readFlag(values.onboot) === true,
  };
}
