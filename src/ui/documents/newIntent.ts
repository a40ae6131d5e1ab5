import { parseDisks, sizeGibOf } from '../../base/guestDisk.ts';
import { plainText } from '../../base/text.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import type { ClusterEntry } from '../../domain/fleet/fleetModel.ts';
import { intentEditorMessages } from './intentEditorMessages.ts';

/** Templates for new intent documents. */

/** The values for the first guest of a new document, chosen so that the document can be planned without edits. */
export interface NewIntentDefaults {
  /** Cluster key. */
  readonly cluster: string;
  readonly node: string;
  /** A VMID that no known guest uses. */
  readonly vmid: number;
  readonly storage: string;
  /** Existing guests for the commented examples: one to update, then one to delete. */
  readonly examples: readonly ExampleGuest[];
}

export interface ExampleGuest {
  readonly kind: string;
  readonly vmid: number;
  readonly name: string | null;
}

/** Chooses the values from the cluster's current state, and falls back to Proxmox's default names. */
export function newIntentDefaults(cluster: string, entry: ClusterEntry | undefined): NewIntentDefaults {
  const store = entry?.connection.connection.store;
  const nodes = [...(store?.list('nodes').values() ?? [])].filter((node) => node.cluster === cluster);
  const guests = [...(store?.list('guests').values() ?? [])].filter((guest) => guest.cluster === cluster);
  const node = nodes.find(({ online }) => online === true);
  const used = new Set(guests.map(({ vmid }) => vmid));
  let vmid = 100;
  while (used.has(vmid)) vmid += 1;
  const storagesWithDisks = new Set(
    guests.flatMap(({ localResources }) =>
      (localResources?.storages ?? []).filter(({ use }) => use === 'disk').map(({ name }) => name),
    ),
  );
  const [toUpdate, ...others] = guests
    .filter(({ template, kind }) => !template && (kind === 'qemu' || kind === 'lxc'))
    .sort((a, b) => a.vmid - b.vmid);
  // Prefer a stopped guest, because a running one cannot be destroyed.
  const toDelete = others.find(({ status }) => status === 'stopped') ?? others[0];
  const examples = [toUpdate, toDelete]
    .filter((guest) => guest !== undefined)
    .map(({ kind, vmid: guestVmid, name }) => ({ kind, vmid: guestVmid, name }));
  return {
    cluster,
    node: node?.name ?? 'pve1',
    vmid,
    storage: defaultStorage(node, storagesWithDisks),
    examples,
  };
}

/** Prefers a storage that already holds guest disks, then any except `local`, which by default cannot hold disks. */
function defaultStorage(node: ClusterNode | undefined, storagesWithDisks: ReadonlySet<string>): string {
  const names = (node?.storages ?? []).filter(({ available }) => available === true).map(({ name }) => name);
  return (
    names.find((name) => storagesWithDisks.has(name)) ?? names.find((name) => name !== 'local') ?? 'local-lvm'
  );
}

/** Used in the examples when the cluster has no known guests. */
const placeholderGuest: ExampleGuest = { kind: 'qemu', vmid: 105, name: null };

/** Returns a new document that creates one guest and has examples of the other operations, by default as comments. */
export function newIntentText(
  { cluster, node, vmid, storage, examples }: NewIntentDefaults,
  { areExamplesEnabled = false } = {},
): string {
  const prefix = areExamplesEnabled ? '' : '# ';
  const [toUpdate = placeholderGuest, toDelete = toUpdate] = examples;
  const vmidWithName = ({ vmid: guestVmid, name }: ExampleGuest): string =>
    name === null ? String(guestVmid) : `${guestVmid} # ${plainText(name, 60)}`;
  return `# ${intentEditorMessages.newDocumentComment()}
version: 1
cluster: ${cluster}
guests:
  - op: create
    kind: qemu
    vmid: ${vmid}
    node: ${node}
    name: new-guest
    cpu_type: x86-64-v2-AES
    cores: 2
    memory_mib: 2048
    storage: ${storage}
    disks:
      - size_gib: 16

  # ${intentEditorMessages.updateComment()}
  ${prefix}- op: update
  ${prefix}  kind: ${toUpdate.kind}
  ${prefix}  vmid: ${vmidWithName(toUpdate)}
  ${prefix}  tags: [web]

  # ${intentEditorMessages.deleteComment()}
  ${prefix}- op: delete
  ${prefix}  kind: ${toDelete.kind}
  ${prefix}  vmid: ${vmidWithName(toDelete)}
  ${prefix}  reason: decommissioned
`;
}

/**
 * Returns a document that updates one guest, prefilled with its current settings.
 *
 * @param config the guest's configuration; `null` if it could not be loaded
 */
export function updateIntentText(guest: Guest, config: Readonly<Record<string, string>> | null): string {
  const { cluster, kind, vmid, name, maxMemoryBytes } = guest;
  const memory = maxMemoryBytes === null ? null : Math.round(maxMemoryBytes / 1024 ** 2);
  const cores = /^\d+$/.test(config?.cores ?? '') ? config?.cores : null;
  const disks = parseDisks(config ?? {})
    .filter((disk) => disk.role === 'data' && Number.isInteger(sizeGibOf(disk)))
    .map((disk) => `    #   - { key: ${disk.key}, size_gib: ${sizeGibOf(disk)} }`);
  return `# ${intentEditorMessages.editGuestComment()}
version: 1
cluster: ${cluster}
guests:
  - op: update
    kind: ${kind === 'lxc' ? 'lxc' : 'qemu'}
    vmid: ${vmid}${name === null ? '' : ` # ${plainText(name, 60)}`}
    ${cores == null ? '# cores: 4' : `cores: ${cores}`}${kind === 'lxc' ? '' : ` # ${intentEditorMessages.coresComment()}`}
    ${memory === null ? '# memory_mib: 2048' : `memory_mib: ${memory}`}
    # disks: # ${intentEditorMessages.disksComment()}
${(disks.length === 0 ? [`    #   - { key: ${kind === 'lxc' ? 'rootfs' : 'scsi0'}, size_gib: 64 }`] : disks).join('\n')}
`;
}
