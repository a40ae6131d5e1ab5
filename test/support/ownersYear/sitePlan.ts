import type { AccessLevel } from '../../../src/contract/config/accessLevels.ts';
import { accessLevels } from '../../../src/contract/config/accessLevels.ts';
import { dedicatedTokenId } from '../../../src/contract/config/pveumCommands.ts';
import { local, localZfs, nfs } from '../../../src/simulator/world/defaultWorld/commonSpecs.ts';
import type { GuestSpec } from '../../../src/simulator/world/guestSpec.ts';
import type { Random } from '../../../src/simulator/world/random.ts';
import type { ReleaseName } from '../../../src/simulator/world/release.ts';
import { localLvm, type SiteOptions } from '../alarmLifecycle/siteOptions.ts';

export const tokenId = dedicatedTokenId('aggregator', '0a1b2c');
export const secondBridge = 'vmbr1';
export const image = 'nas:iso/debian-12.11.0-amd64-netinst.iso';

/** A site on the day on which its owner installs Proxbox. */
export interface SitePlan {
  readonly main: SiteOptions;
  /** A second host, which mounts the same NAS. */
  readonly spare: SiteOptions | null;
  /** The local storage for disks. */
  readonly storage: string;
  /** The owner's answer in the setup. */
  readonly access: AccessLevel;
  readonly hasBackupJob: boolean;
  /** The retention that the owner gives to a job. */
  readonly retention: string;
  /** Most owners prefer either VMs or containers. */
  readonly vmShare: number;
  /** Leaves out clones and late reconnections, so that a seed repeats the year that it had before they were added. */
  readonly omitsClones?: boolean;
  /** Replaces the release that the seed selects. */
  readonly release?: ReleaseName;
}

/** Selects one host, two nodes with replication, or three with HA. Each site has a NAS. */
export function planSite(random: Random, chosenRelease?: ReleaseName): SitePlan {
  const chance = (share: number): boolean => random.next() < share;
  const nodeCount = random.pick([1, 1, 1, 2, 3]);
  const disks = nodeCount === 2 || chance(0.5) ? localZfs : localLvm;
  const nas = { ...nfs, totalGib: random.pick([2_000, 4_000, 16_000]) };
  const olderRelease = random.pick(['8.4', '9.2'] as const);
  const release = chosenRelease ?? olderRelease;
  const cluster = (names: string[], subnet: number, guests: GuestSpec[]): SiteOptions => ({
    nodes: names.length,
    release,
    addressing: 'everyNode',
    tokenId,
    spec: {
      nodes: names.map((name, index) => ({
        name,
        ip: `127.201.${subnet}.${index + 1}`,
        memoryGib: 256,
        updates: 'current',
      })),
      guests,
      storages: [local, disks, nas],
      hasBackupJob: false,
    },
  });
  const vmShare = random.pick([0.1, 0.5, 0.9]);
  const nodes = ['pve1', 'pve2', 'pve3'].slice(0, nodeCount);
  const guests = ['router', 'files', 'dns', 'photos', 'mail', 'wiki']
    .slice(0, random.between(3, 6))
    .map((name, index): GuestSpec => {
      const isVm = chance(vmShare);
      const isInHa = nodeCount === 3 && chance(0.4);
      return {
        vmid: 100 + index,
        name,
        node: random.pick(nodes),
        type: isVm ? 'qemu' : 'lxc',
        memoryGib: random.between(2, 12),
        diskGib: 8,
        storage: isInHa ? nas.storage : disks.storage,
        ...(isInHa && { ha: { state: 'started' } }),
        ...(chance(0.2) && { bridge: secondBridge }),
        ...(isVm && chance(0.4) && { iso: image }),
      };
    });
  const replications = guests
    .filter(() => nodeCount === 2 && chance(0.5))
    .map(({ vmid, node }) => ({ guest: vmid, target: node === 'pve1' ? 'pve2' : 'pve1' }));
  const resident = { vmid: 500, name: 'build', node: 'spare1', diskGib: 8, storage: disks.storage };
  return {
    main: { ...cluster(nodes, 1, guests), replications },
    spare: chance(0.3) ? cluster(['spare1'], 2, [resident]) : null,
    storage: disks.storage,
    access: random.pick(accessLevels),
    hasBackupJob: chance(0.7),
    retention: random.pick(['keep-last=2', 'keep-last=7', 'keep-daily=3,keep-weekly=2']),
    vmShare,
  };
}

export function describePlan({ main: { release, spec }, spare, storage, access }: SitePlan): string {
  const nodes = spec?.nodes?.map(({ name }) => name).join(', ');
  const guests = spec?.guests?.map(
    ({ vmid, name, node, ha }) => `${vmid} (${name}${ha ? ', HA' : ''}) on ${node}`,
  );
  return [
    `The site has ${nodes} with Proxmox VE ${release} on ${storage}${spare ? ', and a second host' : ''}.`,
    `Its guests are ${guests?.join(', ')}. The access level is ${access}.`,
  ].join(' ');
}
