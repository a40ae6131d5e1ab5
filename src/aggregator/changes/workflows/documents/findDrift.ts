import { parsePropertyString } from '../../../../base/propertyString.ts';
import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import type {
  CloudInitPayload,
  DevicePayload,
  GuestPayload,
} from '../../../../contract/intent/guestPayload.ts';
import type { Drift } from '../../../../contract/intent/plan.ts';
import { readNumber } from '../../../../pve/values.ts';
import { isInLine } from '../../checks/documentEntries/resolveEntry.ts';
import { removedNics, removedOptions } from '../../checks/settings/deviceResets.ts';
import { deviceEntry, documentValue } from '../../checks/settings/documentFields.ts';
import { desiredDisks, desiredNics } from '../../checks/settings/guestParams.ts';
import { deviceDefault } from '../../checks/settings/mergeDevice.ts';
import { changedOptions } from '../../checks/settings/optionChanges.ts';
import { toUpdate } from '../../checks/settings/toUpdate.ts';
import type { DesiredDevice } from '../../execution/guestCalls/devices.ts';
import { parseTags } from '../../execution/guestCalls/tags.ts';
import type { GuestState } from '../../facts/cluster/guestState.ts';

/** Finds the values of an entry that differ from its guest. */

type Settings = GuestState['next'];

/** One value of an entry, with the fields that ask for this value alone. */
interface Leaf {
  readonly path: Drift['path'];
  readonly fields: Partial<GuestPayload>;
  readonly live: Drift['live'] | undefined;
}

/** Compares each value on its own, with the same comparison as a plan. `settings` must hold no secrets. */
export function findDrift(diff: ParsedDiff, settings: Settings): Drift[] {
  const { kind, payload } = diff;
  const { vmid, node } = payload;
  const asUpdate = (fields: Partial<GuestPayload>): ParsedDiff => {
    const isolated = { ...diff, payload: { ...fields, vmid, node } };
    return diff.op === 'create' ? toUpdate(isolated, node, settings) : isolated;
  };
  const firstDisk = {
    disk_gb: payload.disk_gb,
    template: payload.template,
    template_vmid: payload.template_vmid,
  };
  const firstDiskKey = asUpdate(firstDisk).payload.disks?.[0]?.key ?? '';
  const tags = parseTags(settings.tags ?? '');
  const leaves: Leaf[] = [
    {
      path: ['add_tags'],
      fields: { add_tags: payload.add_tags },
      live: payload.add_tags?.filter((tag) => tags.includes(tag)),
    },
    {
      path: ['remove_tags'],
      fields: { remove_tags: payload.remove_tags },
      live: payload.remove_tags?.filter((tag) => !tags.includes(tag)),
    },
    {
      path: ['disk_gb'],
      fields: firstDisk,
      live: deviceEntry(firstDiskKey, settings[firstDiskKey] ?? '')?.size_gib,
    },
    ...deviceLeaves('disks', payload, desiredDisks(kind, payload), settings),
    ...deviceLeaves('nics', payload, desiredNics(payload), settings),
  ];
  const network = payload.cloud_init?.network;
  return [
    ...[...changedOptions(asUpdate(payload), settings).keys()].flatMap((option) =>
      option.key === 'ipconfig0' && network !== undefined
        ? networkDrift(network, settings.ipconfig0)
        : { path: option.field.split('.'), live: documentValue(option, settings) },
    ),
    ...leaves
      .filter(({ fields }) => !isInLine(asUpdate(fields), settings))
      .map((leaf) => ({ path: leaf.path, live: leaf.live ?? null })),
    ...removedNics(payload, settings).map((key) => ({ path: ['nics', key], live: settings[key] ?? null })),
  ];
}

function deviceLeaves(
  list: 'disks' | 'nics',
  payload: GuestPayload,
  devices: readonly DesiredDevice[],
  settings: Settings,
): Leaf[] {
  return (payload[list] ?? []).flatMap((entry, index): Leaf[] => {
    const key = devices[index]?.key ?? '';
    const text = settings[key];
    if (text === undefined)
      return [{ path: [list, index], fields: { [list]: [{ ...entry, key }] }, live: null }];
    const values: DevicePayload = { value: text, config: text, ...deviceEntry(key, text) };
    const listed = Object.entries(entry)
      .filter(([, value]) => value !== key)
      .map(([option, value]) => ({
        path: [list, index, option],
        fields: { [list]: [{ key, [option]: value }] },
        live:
          values[option === 'size' ? 'size_gib' : option] ??
          readNumber(deviceDefault(key, option)) ??
          deviceDefault(key, option),
      }));
    const added = removedOptions(payload, key, text, devices[index]?.options).map((option) => ({
      path: [list, index, option],
      fields: { reset: [`${key}.${option}`] },
      live: values[option] ?? parsePropertyString(text).pairs.get(option),
    }));
    return [...listed, ...added];
  });
}

/** Returns the parts of a differing address, which cannot be planned alone. */
function networkDrift(
  network: NonNullable<CloudInitPayload['network']>,
  ipconfig0: string | undefined,
): Drift[] {
  const { pairs } = parsePropertyString(ipconfig0 ?? '');
  const address = pairs.get(network.ip?.includes(':') ? 'ip6' : 'ip');
  const [host, prefix] = address?.split('/') ?? [];
  const gateway = pairs.get((network.gw ?? network.gateway)?.includes(':') ? 'gw6' : 'gw');
  const values = {
    ipconfig0,
    ip: network.cidr === undefined ? address : host,
    cidr: readNumber(prefix),
    gw: gateway,
    gateway,
  };
  return (['ipconfig0', 'ip', 'cidr', 'gw', 'gateway'] as const)
    .filter((part) => network[part] !== undefined && String(network[part]) !== String(values[part]))
    .map((part) => ({ path: ['cloud_init', 'network', part], live: values[part] ?? null }));
}
