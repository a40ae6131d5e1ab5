/** The Proxmox VE versions that can be simulated. */
export const releaseNames = ['8.3', '8.4', '9.1', '9.2', '9.3'] as const;

export type ReleaseName = (typeof releaseNames)[number];

/** The API differences between Proxmox VE versions, from the HA manager and API server changelogs. */
export interface Release {
  /** The release as `GET /version` reports it. */
  readonly name: ReleaseName;
  /** Full pve-manager version. */
  readonly version: string;
  readonly repoid: string;
  /** The API server puts `message` into error bodies since its version 5.2 (January 2025). */
  readonly hasMessageInErrorBody: boolean;
  /** Whether it has HA rules (Proxmox VE 9) instead of HA groups (Proxmox VE 8). */
  readonly haRules: boolean;
  /** HA manager 5.1.3 and later report the fencing status and each LRM's watchdog, and can be disarmed. */
  readonly hasFencingStatus: boolean;
  /** Whether guests report their host memory usage and pressure stall values (Proxmox VE 9). */
  readonly hasHostMemoryStats: boolean;
  /** Rows of type `network` in the cluster resources (9.1); older ones call them `sdn`. */
  readonly hasNetworkResources: boolean;
  /** Whether the log of a clone names the new VMID (since March 2026). */
  readonly namesCloneTarget: boolean;
  /**
   * The terminals that accept an API token: node shells since pve-manager 9.0.13, and guest consoles since 8.4.19 and
   * 9.1.9.
   */
  readonly tokenTerminals: readonly ('node' | 'guest')[];
  readonly kernel: string;
  readonly qemu: string;
}

const releases: Readonly<Record<ReleaseName, Release>> = {
  '8.3': {
    name: '8.3',
    version: '8.3.0',
    repoid: 'c1689ccb1065a83b',
    hasMessageInErrorBody: false,
    haRules: false,
    hasFencingStatus: false,
    hasHostMemoryStats: false,
    hasNetworkResources: false,
    namesCloneTarget: false,
    tokenTerminals: [],
    kernel: '6.8.12-4-pve',
    qemu: '9.0.2',
  },
  '8.4': {
    name: '8.4',
    version: '8.4.19',
    repoid: 'b502d23c55afcba1',
    hasMessageInErrorBody: true,
    haRules: false,
    hasFencingStatus: false,
    hasHostMemoryStats: false,
    hasNetworkResources: false,
    namesCloneTarget: false,
    tokenTerminals: ['guest'],
    kernel: '6.8.12-15-pve',
    qemu: '9.2.0',
  },
  '9.1': {
    name: '9.1',
    version: '9.1.1',
    repoid: '42db4a6cf33dac83',
    hasMessageInErrorBody: true,
    haRules: true,
    hasFencingStatus: false,
    hasHostMemoryStats: true,
    hasNetworkResources: true,
    namesCloneTarget: false,
    tokenTerminals: ['node'],
    kernel: '6.17.2-1-pve',
    qemu: '10.1.2',
  },
  '9.2': {
    name: '9.2',
    version: '9.2.6',
    repoid: '7e1c4ad2b9f05c63',
    hasMessageInErrorBody: true,
    haRules: true,
    hasFencingStatus: true,
    hasHostMemoryStats: true,
    hasNetworkResources: true,
    namesCloneTarget: true,
    tokenTerminals: ['node', 'guest'],
    kernel: '6.17.13-4-pve',
    qemu: '10.2.1',
  },
  '9.3': {
    name: '9.3',
    version: '9.3.1',
    repoid: 'ca3bcb0f76d464d3',
    hasMessageInErrorBody: true,
    haRules: true,
    hasFencingStatus: true,
    hasHostMemoryStats: true,
    hasNetworkResources: true,
    namesCloneTarget: true,
    tokenTerminals: ['node', 'guest'],
    kernel: '6.17.13-4-pve',
    qemu: '10.2.1',
  },
};

/** Returns the version numbers and API features of a release. */
export function releaseOf(name: ReleaseName): Release {
  return releases[name];
}

/** Whether a release has what another one introduced. */
export function isAtLeast(release: Release, name: ReleaseName): boolean {
  return releaseNames.indexOf(release.name) >= releaseNames.indexOf(name);
}
