import { compareWithNetBox } from '../../../src/aggregator/netbox/compareWithNetBox.ts';
import { openNetBox } from '../../../src/aggregator/netbox/openNetBox.ts';
import { type WriteOutcome, writePlan } from '../../../src/aggregator/netbox/write/writePlan.ts';
import { systemClock } from '../../../src/base/clock.ts';
import type { NetBoxConfig, OverwriteFlags } from '../../../src/contract/config/netboxConfig.ts';
import { netboxConfigSchema } from '../../../src/contract/config/netboxConfig.ts';
import { emptyRecords } from '../../../src/contract/model/fleet.ts';
import type { Guest } from '../../../src/contract/model/guests/guest.ts';
import type { ClusterNode } from '../../../src/contract/model/node.ts';
import { sweepPlan } from '../../../src/netbox/reconcile/orphans.ts';
import type { NetBoxPlan } from '../../../src/netbox/reconcile/plan.ts';
import type { FleetSource, GuestParts } from '../../../src/netbox/source.ts';
import { buildCluster, buildGuest, buildNode, type ClusterOverrides } from '../fleetBuilders.ts';
import type { NetBoxUnderTest } from './netboxUnderTest.ts';

/** Builds fleets for NetBox tests and syncs them into a NetBox. */

export interface TestFleetOptions {
  /** The cluster's name in the configuration. Default: prod. */
  readonly key?: string;
  readonly cluster?: ClusterOverrides;
  readonly nodes?: readonly Partial<ClusterNode>[];
  /** Overrides for the record and the details of each guest, by VMID. */
  readonly guests?: Readonly<Record<number, Partial<Guest> & { readonly parts?: Partial<GuestParts> }>>;
}

/** Builds a fleet with the cluster prod, the node pve1 and the given guests, each with one disk and one NIC. */
export function fleetOf(fleet: TestFleetOptions = {}): FleetSource {
  const { key = 'prod' } = fleet;
  const guests = Object.entries(fleet.guests ?? {}).map(([vmid, { parts: _parts, ...overrides }]) =>
    buildGuest(Number(vmid), { cluster: key, ...overrides }),
  );
  const nodes = (fleet.nodes ?? [{}]).map((overrides) =>
    buildNode(overrides.name ?? 'pve1', { cluster: key, ...overrides }),
  );
  return {
    records: {
      ...emptyRecords(),
      clusters: [buildCluster(key, { name: 'prod', ...fleet.cluster })],
      nodes,
      guests,
    },
    guests: new Map(
      guests.map((guest) => [guest.id, partsOf(guest.vmid, fleet.guests?.[guest.vmid]?.parts)]),
    ),
    extras: new Map(),
    tagColors: new Map(),
    nodes: new Map(
      nodes.map((node) => [
        node.id,
        [{ name: 'vmbr0', type: 'bridge', active: true, vlan: null, addresses: [`${node.ip}/24`] }],
      ]),
    ),
  };
}

export function macOf(vmid: number): string {
  return `BC:24:11:00:${Math.floor(vmid / 256)
    .toString(16)
    .padStart(2, '0')}:${(vmid % 256).toString(16).padStart(2, '0')}`.toUpperCase();
}

export function partsOf(vmid: number, overrides: Partial<GuestParts> = {}): GuestParts {
  return {
    name: null,
    snapshots: null,
    disks: [{ key: 'scsi0', sizeBytes: 32 * 2 ** 30, storage: 'ceph', format: null }],
    nics: [
      {
        name: 'net0',
        mac: macOf(vmid),
        enabled: true,
        bridge: 'vmbr0',
        vlan: null,
        addresses: [`10.1.${Math.floor(vmid / 250)}.${(vmid % 250) + 1}/16`],
      },
    ],
    agentInterfaces: null,
    cloudInit: null,
    searchDomain: null,
    hostName: `host-${vmid}`,
    osType: 'l26',
    startsOnBoot: true,
    hasAgent: true,
    isUnprivileged: false,
    notes: null,
    ...overrides,
  };
}

export interface UpdateOptions {
  readonly adopt?: readonly string[];
  readonly overwrite?: Partial<OverwriteFlags>;
  readonly sites?: Readonly<Record<string, string>>;
  /** Additional configuration options. */
  readonly config?: Partial<
    Pick<NetBoxConfig, 'tenants' | 'vrfs' | 'mappings' | 'excludePrefixes' | 'includeTemplates'>
  >;
  /** Mappings for individual guests, as given by `--adopt NAME=ID`. */
  readonly adoptMappings?: NetBoxConfig['mappings'];
  /** Marks or deletes the VMs of removed guests instead of writing the planned changes. */
  readonly sweep?: 'mark' | 'delete';
  readonly isDryRun?: boolean;
  /** The keys of the changed guests, if they are known. */
  readonly changed?: readonly string[];
}

export interface SyncResult {
  readonly plan: NetBoxPlan;
  readonly outcome: WriteOutcome | null;
  readonly requestCounts: { readonly reads: number; readonly writes: number };
}

/** Compares the fleet with a NetBox and writes the difference, as the product does. */
export async function update(
  netbox: NetBoxUnderTest,
  source: FleetSource,
  options: UpdateOptions = {},
): Promise<SyncResult> {
  const { url, token } = netbox;
  const config = {
    ...netboxConfigSchema.parse({
      url,
      token,
      overwrite: options.overwrite,
      sites: options.sites,
      ...options.config,
    }),
    token,
  };
  const client = netbox.openClient?.(config) ?? openNetBox(config, () => new Uint8Array());
  try {
    const { plan } = await compareWithNetBox({
      client,
      config: { ...config, mappings: { ...config.mappings, ...options.adoptMappings } },
      shouldPreviewAllOrphans: options.isDryRun === true,
      fleet: {
        refresh: async () => source.records,
        readDetails: async (records) => ({ ...source, records }),
      },
      changed: options.changed === undefined ? null : new Set(options.changed),
      shouldAdopt: (key, isSuggested) =>
        options.adopt?.some((adoptKey) => adoptKey === key || (isSuggested && adoptKey === 'all')) === true,
      onProgress: () => undefined,
    });
    const outcome =
      options.isDryRun === true
        ? null
        : await writePlan(
            options.sweep === undefined ? plan : sweepPlan(plan.orphans, options.sweep === 'delete', plan),
            client,
            {
              clock: systemClock,
              message: 'a test',
              onWritten: () => undefined,
            },
          );
    return { plan, outcome, requestCounts: { ...client.requestCounts } };
  } finally {
    client.dispose();
  }
}
