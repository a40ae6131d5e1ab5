import { compareNatural, plainText } from '../../base/text.ts';
import type { Guest } from '../../contract/model/guest.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import type { ClusterEntry } from '../../domain/fleet/fleetModel.ts';

/** What the first guest of a new document is filled with, so that its first plan can go. */
export interface NewIntentPlace {
  /** Cluster key. */
  readonly cluster: string;
  readonly node: string;
  /** A number that no known guest has. */
  readonly vmid: number;
  readonly storage: string;
  /** Guests of this cluster for the examples: one to change, then one to delete. */
  readonly examples: readonly ExampleGuest[];
}

export interface ExampleGuest {
  readonly kind: string;
  readonly vmid: number;
  readonly name: string | null;
}

/** Picks them from what is known of a cluster; Proxmox's own names where nothing is. */
export function newIntentPlace(cluster: string, entry: ClusterEntry | undefined): NewIntentPlace {
  const store = entry?.connection.connection.store;
  const nodes = [...(store?.list('nodes').values() ?? [])].filter((node) => node.cluster === cluster);
  const guests = [...(store?.list('guests').values() ?? [])].filter((guest) => guest.cluster === cluster);
  const node = nodes.find(({ online }) => online === true);
  const used = new Set(guests.map(({ vmid }) => vmid));
  let vmid = 100;
  while (used.has(vmid)) vmid += 1;
  const withDisks = new Set(
    guests.flatMap(({ ties }) =>
      (ties?.storages ?? []).filter(({ use }) => use === 'disk').map(({ name }) => name),
    ),
  );
  const [changed, ...others] = guests
    .filter(({ template, kind }) => !template && (kind === 'qemu' || kind === 'lxc'))
    .sort((a, b) => a.vmid - b.vmid);
  // One that runs cannot be destroyed.
  const removed = others.find(({ status }) => status === 'stopped') ?? others[0];
  const examples = [changed, removed]
    .filter((guest) => guest !== undefined)
    .map(({ kind, vmid: number, name }) => ({ kind, vmid: number, name }));
  return { cluster, node: node?.name ?? 'pve1', vmid, storage: storageOf(node, withDisks), examples };
}

/** One that holds disks of other guests already; else any but `local`, which takes no disks as Proxmox sets it up. */
function storageOf(node: ClusterNode | undefined, withDisks: ReadonlySet<string>): string {
  const names = (node?.storages ?? []).filter(({ available }) => available === true).map(({ name }) => name);
  return names.find((name) => withDisks.has(name)) ?? names.find((name) => name !== 'local') ?? 'local-lvm';
}

/** Stands in the examples of a cluster of which no guest is known. */
const unknownGuest: ExampleGuest = { kind: 'qemu', vmid: 105, name: null };

/** A new document: one guest to create, and the other kinds of change as comments. */
export function newIntentText({ cluster, node, vmid, storage, examples }: NewIntentPlace): string {
  const [changed = unknownGuest, removed = changed] = examples;
  const named = ({ vmid: number, name }: ExampleGuest): string =>
    name === null ? String(number) : `${number} # ${plainText(name, 60)}`;
  return `# Guests to create, change or delete on one cluster. Nothing happens before Apply.
version: 1
cluster: ${cluster}
guests:
  - op: create
    kind: qemu
    vmid: ${vmid}
    node: ${node}
    name: new-guest
    cores: 2
    memory_mib: 2048
    storage: ${storage}
    disk_gb: 16

  # Change a guest; what is left out stays as it is.
  # - op: update
  #   kind: ${changed.kind}
  #   vmid: ${named(changed)}
  #   tags: [web]

  # Ask for a deletion; a second person decides, and nothing is destroyed before that.
  # - op: delete
  #   kind: ${removed.kind}
  #   vmid: ${named(removed)}
  #   reason: decommissioned
`;
}

/**
 * A document that changes one guest: what it has now stands there, to be written over.
 *
 * @param config its configuration; `null` when it cannot be read.
 */
export function changeGuestText(guest: Guest, config: Readonly<Record<string, string>> | null): string {
  const { cluster, kind, vmid, name, maxMemoryBytes } = guest;
  const memory = maxMemoryBytes === null ? null : Math.round(maxMemoryBytes / 1024 ** 2);
  const cores = /^\d+$/.test(config?.cores ?? '') ? config?.cores : null;
  const disks = Object.entries(config ?? {}).flatMap(([key, value]) => {
    const size =
      /^(?:(?:scsi|virtio|sata|ide|mp)\d+|rootfs)$/.test(key) && /(?:^|,)size=(\d+)([GT])/.exec(value);
    return !size || value.includes('media=cdrom')
      ? []
      : [`    #   - { key: ${key}, size_gib: ${Number(size[1]) * (size[2] === 'T' ? 1024 : 1)} }`];
  });
  return `# Edit or uncomment what should change, then plan. Nothing happens before Apply.
version: 1
cluster: ${cluster}
guests:
  - op: update
    kind: ${kind === 'lxc' ? 'lxc' : 'qemu'}
    vmid: ${vmid}${name === null ? '' : ` # ${plainText(name, 60)}`}
    ${cores == null ? '# cores: 4' : `cores: ${cores}`}${kind === 'lxc' ? '' : ' # of each socket'}
    ${memory === null ? '# memory_mib: 2048' : `memory_mib: ${memory}`}
    # disks: # they grow to a larger size, also while the guest runs
${(disks.length === 0 ? [`    #   - { key: ${kind === 'lxc' ? 'rootfs' : 'scsi0'}, size_gib: 64 }`] : disks.sort(compareNatural)).join('\n')}
`;
}
