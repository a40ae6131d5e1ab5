import type { NetBoxChange, NetBoxReport } from '../../../../src/contract/netbox/netboxReport.ts';
import type { NetBoxState } from '../../../../src/contract/netbox/netboxRoutes.ts';

/** Builders for the NetBox reports and states that UI tests use. */

/** Builds a change to the memory of VM 105. */
export function buildChange(overrides: Partial<NetBoxChange> = {}): NetBoxChange {
  return {
    action: 'update',
    kind: 'virtual machine',
    object: 'web-1',
    cluster: 'prod',
    subject: 'vm:prod/105',
    netboxId: 7,
    url: 'https://netbox.example.net/virtualization/virtual-machines/7/',
    reason: 'differs',
    fields: [{ field: 'memory', before: '4096', after: '8192' }],
    ...overrides,
  };
}

/** Builds a dry-run report without differences. */
export function buildReport(overrides: Partial<NetBoxReport> = {}): NetBoxReport {
  return {
    run: 'a1b2c3d4',
    dryRun: true,
    netbox: 'netbox.example.net:443',
    netboxVersion: '4.7.3',
    branch: null,
    endedAtMs: 0,
    changes: [],
    unchanged: 10,
    failed: [],
    possibleMatches: [],
    orphans: [],
    sweepCode: null,
    skippedClusters: [],
    notes: [],
    requests: { reads: 17, writes: 0 },
    durationMs: 900,
    ...overrides,
  };
}

/** Builds the state of an idle NetBox sync. */
export function buildState(overrides: Partial<NetBoxState> = {}): NetBoxState {
  return {
    url: 'https://netbox.example.net',
    running: null,
    lastUpdate: null,
    lastError: null,
    nextUpdateAtMs: null,
    ...overrides,
  };
}
