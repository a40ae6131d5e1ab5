import * as z from 'zod';
import { parsePveRows, pveFlag, pveText, readObject } from './values.ts';

const localDisk = z.object({
  volid: z.string().min(1),
  drivename: z.string().catch('a disk'),
  cdrom: pveFlag,
  is_cloudinit: pveFlag,
});

const stringList = z.array(z.string()).catch([]).default([]);

const knownReasons = z.object({
  unavailable_storages: stringList,
  'unavailable-resources': stringList,
  'blocking-ha-resources': z
    .array(z.object({ sid: z.string(), cause: pveText }))
    .catch([])
    .default([]),
  'guest-identity-unsupported': z
    .object({ version: z.string(), 'required-version': z.string() })
    .optional()
    .catch(undefined),
});

const isEmpty = (value: unknown): boolean => value == null || (Array.isArray(value) && value.length === 0);

/** Proxmox lists an allowed node too, without a reason. */
const nodeRejection = z.unknown().transform((row) => {
  const listed = readObject(row) ?? { [JSON.stringify(row)]: row };
  const known = knownReasons.parse(listed);
  const parsed: Readonly<Record<string, unknown>> = known;
  return {
    ...known,
    /** The keys of the reasons that are unknown or malformed. */
    otherReasons: Object.keys(listed).filter((key) => !isEmpty(listed[key]) && isEmpty(parsed[key])),
  };
});

const nodeRejections = z.record(z.string(), nodeRejection).catch({}).default({});

const responseSchema = z.object({
  local_disks: z.array(z.unknown()).catch([]).default([]),
  local_resources: stringList,
  'mapped-resources': stringList,
  'dependent-ha-resources': stringList,
  'has-dbus-vmstate': pveFlag,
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
  /** Whether the VM's node can migrate the firewall's connection tracking entries. */
  readonly supportsConntrack: boolean;
  /** Guests that HA also migrates because of a positive resource affinity rule. */
  readonly partnerVmids: readonly number[];
  readonly rejections: Readonly<Record<string, NodeRejection>>;
}

/** Parses `/nodes/{node}/{kind}/{vmid}/migrate`. */
export function parseMigrationCheck(response: unknown): MigrationCheck {
  const reported = responseSchema.parse(readObject(response) ?? {});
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
    supportsConntrack: reported['has-dbus-vmstate'] === true,
    partnerVmids: reported['dependent-ha-resources'].map((sid) => Number(sid.split(':')[1])),
    rejections: { ...reported['not-allowed-nodes'], ...reported.not_allowed_nodes },
  };
}

/** Response of `/nodes/{node}/capabilities/qemu/migration`, which exists since Proxmox VE 9. */
export const pveMigrationCapabilities = z.object({ 'has-dbus-vmstate': pveFlag });
