import { objectTypes } from '../kinds.ts';
import { slugOf } from '../slug.ts';
import { createOnlyField, type DesiredObjects, type Ref } from './desired.ts';
import type { Platform } from './platforms.ts';

/** Builds the NetBox types, roles and tags that all clusters share. */

/** The tag on every object that the sync creates. List requests filter by it. */
export const syncTag = 'tag:proxbox';
export const syncTagSlug = 'proxbox';

/** The tag on orphaned VMs. */
export const orphanTag = 'tag:proxbox-soft-deleted';
export const orphanSlug = 'proxbox-soft-deleted';

const discoverySlug = 'proxbox-discovered-';

/** Keys of the tags that proxbox-api provides. They are created along with {@link syncTag} but never assigned. */
export const discoveryTags = ['qemu', 'lxc', 'cluster', 'node'].map((kind) => `tag:${discoverySlug}${kind}`);

/** Whether a tag name or slug belongs to the sync rather than to a guest or a user. */
export function isSyncTag(tag: string): boolean {
  const slug = tag.toLowerCase();
  return slug === syncTagSlug || slug === orphanSlug || slug.startsWith(discoverySlug);
}

export const orphanTagFields = {
  name: 'Proxbox: gone',
  slug: orphanSlug,
  color: '9e9e9e',
  description: 'The guest is not in Proxmox any more',
} as const;

/** The custom field that records which Proxmox object a NetBox object represents. */
export const sourceInfoField = 'proxbox';
export const vmidField = 'proxmox_vm_id';
/** The custom field that records which of an object's values the sync owns. See `Ownership`. */
export const ownershipField = 'proxbox_owned';
/** Custom field in which release 0.2.0 recorded the VLAN that it set. It is only read. */
export const legacyVlanField = 'proxbox_vlan';
export const customFieldNames: readonly string[] = [
  sourceInfoField,
  vmidField,
  ownershipField,
  legacyVlanField,
];

/** Description of the tags that the sync creates, which distinguishes them from users' tags. */
export const tagDescription = 'Tag of guests in Proxmox';

/** NetBox's default tag color, gray. */
export const defaultTagColor = '9e9e9e';

/** Returns the key of the NetBox tag for a Proxmox tag. Tags that differ only in case or punctuation share a key. */
export function tagKey(name: string): string {
  return `tag:${slugOf(name)}`;
}

/** Builds the types, roles and tags that all clusters share. Each is created only if another object refers to it. */
export class SharedObjects {
  readonly #objects: DesiredObjects;
  readonly #colors: ReadonlyMap<string, string>;

  /** @param colors the colors of Proxmox tags; if clusters disagree, the first one applies */
  constructor(objects: DesiredObjects, colors: readonly (readonly [tag: string, color: string])[]) {
    this.#objects = objects;
    this.#colors = new Map(colors.map(([tag, color]) => [tagKey(tag), color] as const).reverse());
    // These precede the sync tag because dependencies must come first.
    for (const key of discoveryTags) {
      const slug = key.slice('tag:'.length);
      const fields = { name: createOnlyField(slug), slug: createOnlyField(slug) };
      objects.add({ kind: 'tag', key, label: slug, isCreatedOnDemand: true, fields });
    }
    objects.add({
      kind: 'tag',
      key: syncTag,
      label: 'Proxbox',
      isCreatedOnDemand: true,
      fields: {
        name: createOnlyField('Proxbox'),
        slug: createOnlyField(syncTagSlug),
        color: createOnlyField('ff5722'),
        description: createOnlyField('Kept up to date from Proxmox by Proxbox'),
      },
    });
    objects.add({
      kind: 'tag',
      key: orphanTag,
      label: orphanTagFields.name,
      isCreatedOnDemand: true,
      fields: Object.fromEntries(
        Object.entries(orphanTagFields).map(([field, value]) => [field, createOnlyField(value)]),
      ),
    });
    this.#addCustomField(sourceInfoField, {
      label: createOnlyField('Proxbox'),
      type: createOnlyField('json'),
      object_types: createOnlyField([
        'virtualization.cluster',
        'dcim.device',
        'virtualization.virtualmachine',
      ]),
      description: createOnlyField(
        'Which Proxmox object this is, and what was last written. Kept by Proxbox.',
      ),
      ui_visible: createOnlyField('hidden'),
      ui_editable: createOnlyField('hidden'),
      filter_logic: createOnlyField('disabled'),
    });
    this.#addCustomField(vmidField, {
      label: createOnlyField('VMID'),
      type: createOnlyField('integer'),
      object_types: createOnlyField(['virtualization.virtualmachine']),
      description: createOnlyField('Number of the guest in its Proxmox cluster'),
      ui_visible: createOnlyField('if-set'),
      ui_editable: createOnlyField('no'),
      filter_logic: createOnlyField('exact'),
    });
    this.#addCustomField(ownershipField, {
      label: createOnlyField('Proxbox ownership'),
      type: createOnlyField('json'),
      object_types: createOnlyField(Object.values(objectTypes)),
      description: createOnlyField(
        'The values that Proxbox wrote and may change again. Maintained by Proxbox.',
      ),
      ui_visible: createOnlyField('hidden'),
      ui_editable: createOnlyField('hidden'),
      filter_logic: createOnlyField('disabled'),
    });
  }

  /** Adds a Proxmox tag. Tags are global in NetBox, so a color that a user chose is kept. */
  tag(name: string): Ref {
    const color = this.#colors.get(tagKey(name));
    return this.#objects.add({
      kind: 'tag',
      key: tagKey(name),
      label: name,
      isCreatedOnDemand: true,
      fields: {
        name: createOnlyField(name.slice(0, 100)),
        slug: createOnlyField(slugOf(name)),
        description: createOnlyField(tagDescription),
        ...(color === undefined ? {} : { color: createOnlyField(color) }),
      },
    });
  }

  manufacturer(): Ref {
    return this.#addNamed('manufacturer', 'proxmox', 'Proxmox');
  }

  deviceType(): Ref {
    const manufacturer = this.manufacturer();
    return this.#objects.add({
      kind: 'deviceType',
      key: 'deviceType:proxmox-generic-device',
      label: 'Proxmox Generic Device',
      isCreatedOnDemand: true,
      tags: [syncTag],
      tagUpdatePolicy: 'once',
      fields: {
        manufacturer: createOnlyField(manufacturer),
        model: createOnlyField('Proxmox Generic Device'),
        slug: createOnlyField('proxmox-generic-device'),
      },
    });
  }

  nodeRole(): Ref {
    return this.#addNamed('role', 'proxmox-node', 'Proxmox Node', { color: '00bcd4', vm_role: false });
  }

  clusterType(isStandalone: boolean): Ref {
    return isStandalone
      ? this.#addNamed('clusterType', 'standalone', 'Standalone', { description: 'Proxmox node on its own' })
      : this.#addNamed('clusterType', 'cluster', 'Cluster', { description: 'Proxmox cluster' });
  }

  /** Adds the VM type for a guest type (NetBox 4.6 and later). */
  vmType(kind: 'qemu' | 'lxc'): Ref {
    return kind === 'qemu'
      ? this.#addNamed('vmType', 'qemu-virtual-machine', 'QEMU Virtual Machine')
      : this.#addNamed('vmType', 'lxc-container', 'LXC Container');
  }

  /** Adds the role for a guest type (before NetBox 4.6). */
  guestRole(kind: 'qemu' | 'lxc'): Ref {
    return kind === 'qemu'
      ? this.#addNamed('role', 'virtual-machine-qemu', 'Virtual Machine (QEMU)', { color: '00ffff' })
      : this.#addNamed('role', 'container-lxc', 'Container (LXC)', { color: '7fffd4' });
  }

  platform({ name, inheritedName }: Platform): Ref {
    return this.#addNamed('platform', slugOf(name), name, {}, inheritedName);
  }

  /**
   * Adds the site for a cluster without a configured one. Proxmox has no sites, but NetBox requires one for each
   * device.
   */
  defaultSite(clusterName: string): Ref {
    return this.#addNamed(
      'site',
      slugOf(`proxmox-default-site-${clusterName}`),
      `Proxmox Default Site - ${clusterName}`.slice(0, 100),
    );
  }

  /** Adds a reference to an existing site that the configuration names by slug. */
  existingSite(slug: string): Ref {
    return this.#objects.add({
      kind: 'site',
      key: `site:${slug}`,
      label: slug,
      isCreatedOnDemand: true,
      mustExist: true,
      fields: { slug: createOnlyField(slug) },
    });
  }

  #addNamed(
    kind: 'manufacturer' | 'role' | 'clusterType' | 'vmType' | 'platform' | 'site',
    slug: string,
    name: string,
    extraFields: Readonly<Record<string, string | boolean>> = {},
    inheritedName?: string,
  ): Ref {
    return this.#objects.add({
      kind,
      key: `${kind}:${slug}`,
      inheritedName,
      label: name,
      isCreatedOnDemand: true,
      tags: [syncTag],
      tagUpdatePolicy: 'once',
      fields: {
        name: createOnlyField(name),
        slug: createOnlyField(slug),
        ...Object.fromEntries(
          Object.entries(extraFields).map(([field, value]) => [field, createOnlyField(value)]),
        ),
      },
    });
  }

  #addCustomField(name: string, fields: Parameters<DesiredObjects['add']>[0]['fields']): void {
    this.#objects.add({
      kind: 'customField',
      key: `customField:${name}`,
      label: name,
      isCreatedOnDemand: true,
      fields: { name: createOnlyField(name), ...fields },
    });
  }
}
