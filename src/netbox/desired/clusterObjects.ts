import type { Cluster } from '../../contract/model/cluster.ts';
import type { ClusterNode } from '../../contract/model/node.ts';
import { netboxFindingMessages } from '../netboxFindingMessages.ts';
import type { NetBoxSettings, PluginEndpoint } from '../settings.ts';
import { slugOf } from '../slug.ts';
import type { FleetSource, NodeInterface } from '../source.ts';
import { addAddress, configuredVrf } from './addressObjects.ts';
import {
  authoritativeField,
  createOnlyField,
  type DesiredField,
  type DesiredObjects,
  fillIfEmptyField,
  overwritableField,
  ownedUntilEditedField,
  type Ref,
} from './desired.ts';
import { linkFields } from './interfaceLinks.ts';
import { type SharedObjects, syncTag } from './sharedObjects.ts';
import { addVlan, type VlanScope } from './vlanObjects.ts';

/** Builds the desired NetBox objects of a cluster and its nodes. */

/** References to the desired objects of a cluster and its nodes. */
export interface DesiredCluster extends VlanScope {
  readonly cluster: Cluster;
  /** Devices by the name of their node. */
  readonly devices: ReadonlyMap<string, Ref>;
}

/** Adds the desired objects of a cluster and its nodes. */
export function addCluster(
  cluster: Cluster,
  source: FleetSource,
  objects: DesiredObjects,
  shared: SharedObjects,
  settings: NetBoxSettings,
): DesiredCluster {
  const { overwrite } = settings;
  const endpoint = settings.endpoints?.get(cluster.key);
  const tenant = settings.tenants?.get(cluster.key) ?? endpoint?.tenantId;
  const tenantField: DesiredCluster['tenantField'] =
    tenant == null ? {} : { tenant: createOnlyField(tenant) };
  const siteSlug = settings.sites.get(cluster.key) ?? endpoint?.siteSlug ?? undefined;
  const site = siteSlug === undefined ? shared.defaultSite(cluster.name) : shared.existingSite(siteSlug);
  const isStandalone = cluster.mode === 'standalone';
  // If several tags have the same slug, the first one determines the color.
  const colors = [...(source.tagColors.get(cluster.key) ?? [])]
    .map(([tag, color]) => [slugOf(tag), color] as const)
    .reverse();
  const ref = objects.add({
    kind: 'cluster',
    key: `cluster:${cluster.key}`,
    cluster: cluster.key,
    label: cluster.name,
    tags: [syncTag],
    tagUpdatePolicy: overwrite.cluster_tags ? 'always' : 'once',
    sourceInfo: {
      id: cluster.key,
      name: cluster.name,
      ...(colors.length === 0 ? {} : { colors: Object.fromEntries(colors) }),
    },
    fields: {
      name: authoritativeField(cluster.name),
      type: createOnlyField(shared.clusterType(isStandalone)),
      status: createOnlyField('active'),
      scope_type: createOnlyField('dcim.site'),
      scope_id: createOnlyField(site),
      ...tenantField,
      description: overwritableField(
        overwrite.cluster_description,
        isStandalone ? 'Proxmox node on its own' : 'Proxmox cluster',
      ),
    },
  });
  const devices = new Map<string, Ref>();
  for (const node of source.records.nodes)
    if (node.cluster === cluster.key)
      devices.set(
        node.name,
        addNode(
          node,
          { key: cluster.key, ref, site, tenantField, label: deviceName(node, cluster, endpoint) },
          source,
          objects,
          shared,
          settings,
        ),
      );
  return { cluster, key: cluster.key, ref, site, tenantField, devices };
}

/** Applies the plugin's name template to a node. Returns `null` if the template is unknown. */
function deviceName(
  node: ClusterNode,
  cluster: Cluster,
  endpoint: PluginEndpoint | undefined,
): string | null {
  const parts = {
    node: node.name,
    cluster: cluster.name,
    cluster_slug: cluster.name.toLowerCase().replace(/[^a-z0-9]+/g, '-'),
    endpoint: endpoint?.name ?? '',
  };
  return (
    endpoint?.deviceNameTemplate.replace(
      /\{(node|cluster|cluster_slug|endpoint)\}/g,
      (_all, name: keyof typeof parts) => parts[name],
    ) ?? null
  );
}

function addNode(
  node: ClusterNode,
  scope: VlanScope & { readonly label: string | null },
  source: FleetSource,
  objects: DesiredObjects,
  shared: SharedObjects,
  settings: NetBoxSettings,
): Ref {
  const { overwrite } = settings;
  const id = `${node.cluster}/${node.name}`;
  const key = `device:${id}`;
  const label = scope.label ?? node.name;
  const interfaces = source.nodes.get(node.id);
  const hasInterfaces = interfaces !== undefined && !('readError' in interfaces);
  if (interfaces !== undefined && 'readError' in interfaces)
    objects.addProblem(
      node.cluster,
      node.name,
      netboxFindingMessages.nodeInterfacesUnreadable.message({ reason: interfaces.readError }),
    );
  const addresses = hasInterfaces
    ? interfaces.flatMap((nic) =>
        addInterface(
          nic,
          node,
          { ...addVlan(nic.vlan, scope, objects), ...linkFields(nic, interfaces, id) },
          objects,
          settings,
        ),
      )
    : [];
  // Proxmox omits the bridges that the token may not audit, so a list without any does not prove a removal.
  const isComplete = hasInterfaces && interfaces.some(({ type }) => interfaceTypes[type] === 'bridge');
  const primaryAddress = addresses.find(({ host }) => host === node.ip);
  return objects.add({
    kind: 'device',
    key,
    cluster: node.cluster,
    parent: scope.ref.ref,
    label,
    tags: [syncTag],
    tagUpdatePolicy: overwrite.device_tags ? 'always' : 'once',
    sourceInfo: { id, name: node.name, ...(scope.label === null ? {} : { label }) },
    completeKinds: isComplete ? ['deviceInterface'] : [],
    identity: { macs: [], hosts: node.ip === null ? [] : [node.ip] },
    fields: {
      name: authoritativeField(label),
      ...scope.tenantField,
      device_type: overwritableField(overwrite.device_type, shared.deviceType()),
      role: overwritableField(overwrite.device_role, shared.nodeRole()),
      site: createOnlyField(scope.site),
      cluster: authoritativeField(scope.ref),
      // An unknown node state leaves the status in NetBox unchanged.
      status:
        node.online === null
          ? createOnlyField('offline')
          : {
              ...overwritableField(overwrite.device_status, node.online ? 'active' : 'offline'),
              defaultValue: 'active',
            },
      description: overwritableField(overwrite.device_description, `Proxmox node ${node.name}`),
      ...(primaryAddress === undefined
        ? {}
        : { [primaryAddress.isV6 ? 'primary_ip6' : 'primary_ip4']: fillIfEmptyField(primaryAddress.ref) }),
    },
  });
}

/** NetBox interface types by Proxmox interface type. */
const interfaceTypes: Readonly<Record<string, string>> = {
  bridge: 'bridge',
  OVSBridge: 'bridge',
  bond: 'lag',
  OVSBond: 'lag',
  vlan: 'virtual',
  OVSIntPort: 'virtual',
  alias: 'virtual',
};

function addInterface(
  nic: NodeInterface,
  node: ClusterNode,
  networkFields: Readonly<Record<string, DesiredField>>,
  objects: DesiredObjects,
  settings: NetBoxSettings,
): ReturnType<typeof addAddress>[] {
  const device = `device:${node.cluster}/${node.name}`;
  const key = `deviceInterface:${node.cluster}/${node.name}/${nic.name}`;
  const ref = objects.add({
    kind: 'deviceInterface',
    key,
    cluster: node.cluster,
    parent: device,
    completeKinds: ['ipAddress'],
    label: `${node.name} ${nic.name}`,
    tags: [syncTag],
    tagUpdatePolicy: settings.overwrite.node_interface_tags ? 'always' : 'once',
    fields: {
      device: authoritativeField({ ref: device }),
      name: authoritativeField(nic.name),
      // proxbox-api gives bonds and VLAN interfaces the type `other`.
      type: { ...ownedUntilEditedField(interfaceTypes[nic.type] ?? 'other'), defaultValue: 'other' },
      enabled: authoritativeField(nic.active),
      ...networkFields,
    },
  });
  return nic.addresses
    .filter((address) => !objects.isExcluded(address))
    .map((address) =>
      addAddress(objects, {
        address,
        owner: ref,
        ownerType: 'dcim.interface',
        cluster: node.cluster,
        label: `${address} on ${node.name}`,
        dnsName: null,
        overwrite: null,
        vrfName: configuredVrf(settings, node.cluster, nic.vlan),
      }),
    );
}
