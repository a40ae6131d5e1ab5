import { optionFormats } from '../../src/aggregator/changes/checks/settings/deviceOptions.ts';
import { nicModels } from '../../src/aggregator/changes/checks/settings/mergeDevice.ts';
import { groupBy } from '../../src/base/groupBy.ts';
import { deviceSchema, guestPayloadSchema } from '../../src/contract/intent/guestPayload.ts';
import { table } from './markdownTable.ts';

/** The options that a plan checks together, so that they describe no format of their own. */
const addressFormats: Readonly<Record<string, string>> = {
  ip: 'an IPv4 address with its prefix length, dhcp or manual',
  ip6: 'an IPv6 address with its prefix length, auto, dhcp or manual',
  gw: 'an IPv4 address',
  gw6: 'an IPv6 address',
};

/** Returns the reference sections on the fields of `disks` and `nics`, from the formats that a plan checks. */
export function deviceOptionTables(): string[] {
  const { disk_gb, storage, disks, nics } = guestPayloadSchema.shape;
  const describe = (shape: Readonly<Record<string, { readonly description?: string }>>, prefix = '') =>
    Object.entries(shape).map(([name, { description = '' }]) => [`\`${prefix}${name}\``, description]);
  const buses = ['scsi', 'virtio', 'sata', 'ide', 'efidisk', 'tpmstate', 'rootfs', 'mp'];
  return [
    '## Disks',
    table(
      ['Field', 'Meaning'],
      [
        ...describe({ disk_gb, storage, disks }),
        ...describe(deviceSchema.shape, 'disks[].'),
        ['`disks[].storage`', 'Storage of this disk.'],
      ],
    ),
    "A disk also takes these options, which have Proxmox's names, as in `{ key: scsi1, storage: local-lvm, size_gib: 32, discard: on }`.",
    optionTable(buses.map((bus) => [`\`${bus}\``, optionFormats('qemu', bus)])),
    '## Network devices',
    table(['Field', 'Meaning'], describe({ nics })),
    'A network device takes `key` and `value` like a disk, and these options, as in `{ key: net0, model: virtio, bridge: vmbr0, macaddr: "BC:24:11:00:00:01" }`.',
    optionTable([
      ['VMs', optionFormats('qemu', 'net')],
      ['containers', optionFormats('lxc', 'net')],
    ]),
  ];
}

function optionTable(devices: readonly (readonly [string, ReturnType<typeof optionFormats>])[]): string {
  const options = devices.flatMap(([device, formats]) =>
    Object.entries(formats)
      .map(([name, { expected }]) => ({ device, name, values: addressFormats[name] ?? expected }))
      .filter(({ name, values }) => values !== '' && !nicModels.includes(name)),
  );
  const rows = [...groupBy(options, ({ name, values }) => `${name} ${values}`).values()].map((group) => [
    `\`${group[0]?.name}\``,
    group[0]?.values ?? '',
    group.map(({ device }) => device).join(', '),
  ]);
  return table(['Option', 'Values', 'For'], rows.sort());
}
