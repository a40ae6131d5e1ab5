import * as z from 'zod';
import { sidLabel } from '../../../contract/guestName.ts';
import { localResourceMessages } from '../../../ha/localResources/localResourceMessages.ts';
import {
  finding,
  type PlacementFinding,
  type PlacementQuery,
} from '../../../ha/localResources/placementQuery.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { isNotImplemented } from '../../../pve/pveClient.ts';
import { parsePveRows, pveFlag, pveText } from '../../../pve/values.ts';
import { type ClusterApi, guestPath } from '../clusterAccess.ts';
import type { GuestSubject } from './guestSubject.ts';
import { migrationCheckMessages } from './migrationCheckMessages.ts';

/** Reads Proxmox's migration precondition check. */

const localDisk = z.object({
  volid: z.string().min(1),
  drivename: z.string().catch('a disk'),
  cdrom: pveFlag,
  is_cloudinit: pveFlag,
});
const stringList = z.array(z.string()).catch([]).default([]);
const nodeRejection = z.object({
  unavailable_storages: stringList,
  'unavailable-resources': stringList,
  'blocking-ha-resources': z
    .array(z.object({ sid: z.string(), cause: pveText }))
    .catch([])
    .default([]),
});
const nodeRejections = z.record(z.string(), nodeRejection).catch({}).default({});
const responseSchema = z.object({
  local_disks: z.array(z.unknown()).catch([]).default([]),
  local_resources: stringList,
  'mapped-resources': stringList,
  'dependent-ha-resources': stringList,
  // The first spelling is used for VMs, the second for containers.
  not_allowed_nodes: nodeRejections,
  'not-allowed-nodes': nodeRejections,
});

/** Proxmox's reasons for rejecting one target node. */
type NodeRejection = z.infer<typeof nodeRejection>;

/** The result of Proxmox's migration precondition check. */
export interface MigrationCheck {
  /** Host devices and disks that prevent any migration. */
  readonly hostDevices: readonly string[];
  /** Mapped devices that prevent a live migration only. */
  readonly mappedDevices: readonly string[];
  /** Drives that hold an ISO image from local storage, or the host's own drive. */
  readonly localImages: readonly string[];
  readonly hasLocalDisks: boolean;
  /** Guests that HA also migrates because of a positive resource affinity rule. */
  readonly partnerVmids: readonly number[];
  readonly rejections: Readonly<Record<string, NodeRejection>>;
}

/**
 * Reads `GET …/migrate`, or the guest's lock when Proxmox refuses the check because of it. Containers have no such check before
 * Proxmox VE 9, which gives an empty result. Rejects with `HttpFailure`.
 */
export async function readMigrationCheck(
  api: ClusterApi,
  { node, kind, vmid }: Pick<GuestSubject, 'node' | 'kind' | 'vmid'>,
): Promise<MigrationCheck | { readonly lock: string }> {
  try {
    return toCheck(await api.get(`${guestPath(node, kind, vmid)}/migrate`));
  } catch (error) {
    if (!(error instanceof HttpFailure)) throw error;
    if (isNotImplemented(error)) return toCheck(null);
    const lock = /(?:VM|CT) is locked \(([\w-]+)\)/.exec(error.message)?.[1];
    if (lock === undefined) throw error;
    return { lock };
  }
}

function toCheck(response: unknown): MigrationCheck {
  const reported = responseSchema.parse(response ?? {});
  // A cloud-init drive is reported as a CD-ROM, but Proxmox copies it with the VM.
  const disks = parsePveRows(localDisk, reported.local_disks).rows.filter(
    (disk) => !(disk.is_cloudinit ?? /vm-\d+-cloudinit/.test(disk.volid)),
  );
  const images = disks.filter(({ cdrom }) => cdrom === true);
  const volumes = disks.filter(({ cdrom }) => cdrom !== true);
  const mapped = new Set(reported['mapped-resources']);
  return {
    hostDevices: [
      ...reported.local_resources.filter((key) => !mapped.has(key)),
      ...volumes.filter(({ volid }) => volid.startsWith('/')).map(({ drivename }) => drivename),
    ],
    mappedDevices: reported.local_resources.filter((key) => mapped.has(key)),
    localImages: images.map(({ drivename }) => drivename),
    hasLocalDisks: volumes.length > 0,
    partnerVmids: reported['dependent-ha-resources'].map((sid) => Number(sid.split(':')[1])),
    rejections: { ...reported['not-allowed-nodes'], ...reported.not_allowed_nodes },
  };
}

/** Returns the blockers that Proxmox reports for one target. They also cover storages that the token cannot see. */
export function reportedBlockers(
  check: MigrationCheck,
  { mode, target }: PlacementQuery,
): PlacementFinding[] {
  const node = target.name;
  const rejection = check.rejections[node];
  const blocking = rejection?.['blocking-ha-resources'] ?? [];
  const separatedSids = blocking.filter(({ cause }) => cause !== 'node-affinity').map(({ sid }) => sid);
  const optionalBlocker = (
    names: readonly string[],
    topic: PlacementFinding['topic'],
    describe: (list: string) => string,
  ) => (names.length === 0 ? [] : [finding('blocker', topic, describe(names.join(', ')))]);
  return [
    ...optionalBlocker(check.hostDevices, 'device', (device) =>
      localResourceMessages.passthroughBlocksMigration({ device }),
    ),
    ...optionalBlocker(mode === 'migrate' ? check.mappedDevices : [], 'device', (devices) =>
      migrationCheckMessages.mappedDevices({ devices }),
    ),
    ...optionalBlocker(check.localImages, 'localFile', (drives) =>
      migrationCheckMessages.localDrive({ drives }),
    ),
    ...optionalBlocker(rejection?.unavailable_storages ?? [], 'storage', (storage) =>
      localResourceMessages.volumeStorageAbsent({ storage, node }),
    ),
    ...optionalBlocker(rejection?.['unavailable-resources'] ?? [], 'mapping', (devices) =>
      migrationCheckMessages.targetLacksMappedDevice({ devices, node }),
    ),
    ...optionalBlocker(
      separatedSids.map((sid) => sidLabel(sid)),
      'haRule',
      (sids) => localResourceMessages.negativeAffinityConflict({ sids, node }),
    ),
    ...(blocking.length > separatedSids.length
      ? [finding('blocker', 'haRule', migrationCheckMessages.targetViolatesNodeAffinity({ node }))]
      : []),
  ];
}
