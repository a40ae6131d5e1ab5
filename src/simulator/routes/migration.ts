import { PveError } from '../pveError.ts';
import { isCloudInit } from '../world/guestDisks.ts';
import { isManaged } from '../world/ha/isManaged.ts';
import { dependentResources, moveEffects } from '../world/ha/moveEffects.ts';
import { moveRefusal } from '../world/identitySupport.ts';
import { localDevices, localVolumes, mappedDevices, missingStorages } from '../world/migration.ts';
import { type SimGuest, sidOf } from '../world/model.ts';
import { get, guestFromPath, type Route, type RouteContext, reply } from './route.ts';

type Row = Record<string, unknown>;

const capabilitiesPath = '/nodes/{node}/capabilities/qemu/migration';

/**
 * `GET …/migrate`: the known blockers for migrating a guest. As in Proxmox, offline nodes are listed as allowed,
 * and local disks, images and devices are only reported.
 */
export const migrationRoutes: readonly Route[] = (['qemu', 'lxc'] as const)
  .map((type) =>
    get(`/nodes/{node}/${type}/{vmid}/migrate`, ['/vms/{vmid}', 'VM.Migrate'], (context) => {
      const typedContext = { ...context, parameters: { ...context.parameters, type } };
      return reply(type === 'qemu' ? checkVm(typedContext) : checkContainer(typedContext));
    }),
  )
  .concat(
    get(capabilitiesPath, ['/nodes/{node}', 'Sys.Audit'], ({ view }) => {
      if (!view.cluster.release.haRules)
        throw new PveError(501, `Method 'GET ${capabilitiesPath}' not implemented`);
      return reply({ 'has-dbus-vmstate': true });
    }),
  );

function checkVm(context: RouteContext): Row {
  const { view, random } = context;
  const guest = guestFromPath(context);
  if (guest.lock !== null) throw new PveError(500, `VM is locked (${guest.lock})\n`);
  const isRunning = guest.startedAtMs !== null;
  const { haRules: isVersion9, name: release } = view.cluster.release;
  const mapped = mappedDevices(view.cluster, guest);
  const blockersByNode = otherNodes(context, guest).map((node): [node: string, blockers: Row] => {
    const missing = missingStorages(view.cluster, guest, node);
    const unmapped = mapped.filter(({ nodes }) => !nodes.includes(node)).map(({ key }) => key);
    return [
      node,
      {
        ...(missing.length === 0 ? {} : { unavailable_storages: missing }),
        ...(unmapped.length === 0 ? {} : { 'unavailable-resources': unmapped }),
        ...commonBlockers(context, guest, node),
      },
    ];
  });
  return {
    running: isRunning ? 1 : 0,
    local_disks: localVolumes(view.cluster, guest).map(({ key, volid, sizeBytes, isImage, isUnused }) => ({
      volid,
      drivename: key,
      size: sizeBytes,
      cdrom: isImage || isCloudInit(volid) ? 1 : 0,
      shared: 0,
      replicate: 1,
      is_attached: isUnused ? 0 : 1,
      is_unused: isUnused ? 1 : 0,
      is_cloudinit: isCloudInit(volid) ? 1 : 0,
      is_tpmstate: key === 'tpmstate0' ? 1 : 0,
      is_vmstate: 0,
    })),
    local_resources: [
      ...localDevices(guest),
      // Mapped USB devices and directories are listed even for a stopped VM, which Proxmox migrates.
      ...mapped
        .filter(({ key, isLiveMigratable }) => !key.startsWith('hostpci') || (isRunning && !isLiveMigratable))
        .map(({ key }) => key),
    ],
    'mapped-resources': mapped.map(({ key }) => key).sort(),
    // Before 8.4, Proxmox checks the nodes for stopped VMs only.
    ...(release !== '8.3' || !isRunning
      ? {
          allowed_nodes: random.shuffle(
            blockersByNode.filter(([, blockers]) => Object.keys(blockers).length === 0).map(([node]) => node),
          ),
          not_allowed_nodes: Object.fromEntries(blockersByNode),
        }
      : {}),
    ...(release === '8.3'
      ? {}
      : {
          'mapped-resource-info': Object.fromEntries(
            mapped.map(({ key, mapping, isLiveMigratable }) => [
              key,
              { name: mapping, ...(isLiveMigratable ? { 'live-migration': 1 } : {}) },
            ]),
          ),
        }),
    ...(isVersion9 ? { 'has-dbus-vmstate': 1, ...dependentResourceFields(context, guest) } : {}),
  };
}

function checkContainer(context: RouteContext): Row {
  const { view, random } = context;
  if (!view.cluster.release.haRules)
    throw new PveError(501, "Method 'GET /nodes/{node}/lxc/{vmid}/migrate' not implemented");
  const guest = guestFromPath(context);
  if (guest.lock !== null) throw new PveError(500, `CT is locked (${guest.lock})\n`);
  const blocked = otherNodes(context, guest)
    .map((node) => [node, commonBlockers(context, guest, node)] as const)
    .filter(([, blockers]) => Object.keys(blockers).length > 0);
  const names = new Set(blocked.map(([node]) => node));
  return {
    running: guest.startedAtMs === null ? 0 : 1,
    'allowed-nodes': random.shuffle(otherNodes(context, guest).filter((node) => !names.has(node))),
    'not-allowed-nodes': Object.fromEntries(blocked),
    ...dependentResourceFields(context, guest),
  };
}

function otherNodes({ view }: RouteContext, guest: SimGuest): string[] {
  return [...view.cluster.nodes.keys()].filter((node) => node !== view.nodeOf(guest));
}

function commonBlockers(context: RouteContext, guest: SimGuest, node: string): Row {
  const refusal = moveRefusal(context.view.cluster, guest, node);
  return {
    ...blockingResourceFields(context, guest, node),
    ...(refusal && { 'guest-identity-unsupported': refusal }),
  };
}

function blockingResourceFields({ view }: RouteContext, guest: SimGuest, node: string): Row {
  if (!isManaged(view.store, guest)) return {};
  const { blocking } = moveEffects(view.store, view.cluster.release, sidOf(guest), node);
  return blocking.length === 0 ? {} : { 'blocking-ha-resources': blocking };
}

function dependentResourceFields({ view }: RouteContext, guest: SimGuest): Row {
  return isManaged(view.store, guest)
    ? { 'dependent-ha-resources': dependentResources(view.store, sidOf(guest)) }
    : {};
}
