import { parsePropertyString } from '../../../../../base/propertyString.ts';
import { snapshotFormat, storageCapabilities } from '../../../../../base/storageCapabilities.ts';
import { compareNatural } from '../../../../../base/text.ts';
import { operatorPrivileges } from '../../../../../contract/config/accessLevels.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import type {
  GuestSettings,
  NodeResources,
  TemplateCatalog,
  TokenCheck,
} from '../../../../../contract/intent/guidedChanges.ts';
import { preconditionMessages } from '../../../../../contract/operate/optionValidationMessages.ts';
import { orNull } from '../../../../../http/orNull.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import { pendingKeys } from '../../../../../pve/guestPending.ts';
import { planFindingMessages } from '../../../checks/documentEntries/planFindingMessages.ts';
import { editableSettings } from '../../../checks/settings/editableSettings.ts';
import { ChangeRejectedError } from '../../../facts/changeRejectedError.ts';
import { hasArmCpu } from '../../../facts/cluster/clusterFacts.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { findGuest, readGuestState, readGuestStatus } from '../../../facts/cluster/guestState.ts';
import type { ClusterApi, IntentCluster } from '../../../facts/clusterAccess.ts';
import { storageChoices } from '../../operations/storageChoices.ts';
import { describeHardware } from './describeHardware.ts';

/** Lists the available storages, the bridges and the resource mappings of a node. Rejects with `HttpFailure`. */
export async function readNodeResources(probe: ClusterProbe, node: string): Promise<NodeResources> {
  const [facts, networks, mappings] = await Promise.all([
    probe.factsWithFreeSpace(node, ({ content }) => content.some((type) => type !== 'backup')),
    probe.bridges(node),
    readMappings(probe.api, node),
  ]);
  const rows = facts.storages.filter(
    (row) => row.node === node && row.available && storageCapabilities(row).canAllocate,
  );
  return {
    storages: storageChoices(rows, null).map((choice) => {
      const row = rows.find(({ storage }) => storage === choice.value);
      return { ...choice, content: [...(row?.content ?? [])], disk_format: snapshotFormat(row?.type) };
    }),
    bridges: networks?.bridges ?? [],
    mappings,
  };
}

async function readMappings(api: ClusterApi, node: string): Promise<Record<string, string[]>> {
  const lists = (['pci', 'usb', 'dir'] as const).map(async (type) => {
    const names = (await orNull(pveApi.mappings.read(api, { type })))?.rows
      .filter(({ map }) => map.some((device) => parsePropertyString(device).pairs.get('node') === node))
      .map(({ id }) => id);
    return names === undefined ? [] : [[type, names.sort(compareNatural)] as const];
  });
  return Object.fromEntries((await Promise.all(lists)).flat());
}

/** Lists the catalog's templates that a node can run, with plain distributions first. Rejects with `HttpFailure`. */
export async function readTemplateCatalog(api: ClusterApi, node: string): Promise<TemplateCatalog> {
  const { rows } = await pveApi.templateCatalog.read(api, { node });
  const { armNodes } = await pveApi.resources.read(api, { type: 'node' });
  const native = armNodes.has(node) ? ['arm64'] : ['amd64', 'i386'];
  return {
    templates: rows
      .filter(({ architecture }) => architecture === null || native.includes(architecture))
      .toSorted(
        (a, b) =>
          Number(b.section === 'system') - Number(a.section === 'system') ||
          compareNatural(a.template, b.template),
      )
      .map(({ template, headline }) => ({ filename: template, description: headline })),
  };
}

/** Reads which of the privileges for operating a cluster's token lacks. */
export async function checkToken({ api, users }: IntentCluster): Promise<TokenCheck> {
  const permissions = await new ClusterProbe(api).privileges();
  const missing =
    permissions &&
    operatorPrivileges.filter(
      (privilege) => ![...permissions.values()].some((onPath) => onPath.has(privilege)),
    );
  return { credentials: [...new Set(users)], missing };
}

/** Reads a guest's editable settings. Rejects with `HttpFailure`, or with a 404 if the guest is not listed. */
export async function readGuestSettings(api: ClusterApi, vmid: number): Promise<GuestSettings> {
  const guest = await findGuest(api, vmid);
  if (guest?.node == null)
    throw new ChangeRejectedError(404, 'guest_missing', planFindingMessages.guestMissing({ vmid }));
  const facts = await new ClusterProbe(api).facts();
  if (facts.nodes.some(({ name, online }) => name === guest.node && online === false)) {
    const params = { guest: guestLabel({ kind: guest.type, vmid, name: guest.name }), node: guest.node };
    throw new ChangeRejectedError(409, 'node_offline', preconditionMessages.nodeOffline(params));
  }
  const [state, { status }] = await Promise.all([
    readGuestState(api, guest.node, guest.type, vmid),
    readGuestStatus(api, guest.node, guest.type, vmid),
  ]);
  const hardware = describeHardware(guest.type, state, hasArmCpu(facts, guest.node));
  return { ...editableSettings(guest.type, state.next), status, hardware, pending: [...pendingKeys(state)] };
}
