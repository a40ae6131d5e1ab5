import { isOsdUp, monitorQuorum, reportedPlacementGroups, type SimPlacementGroup } from '../world/ceph.ts';
import type { SimCeph } from '../world/cephModel.ts';
import type { SimCluster } from '../world/model.ts';

/** Builds Ceph's status in the form that Proxmox returns. */

/** Ceph lists at most this many placement groups in the details of a check. */
const maxListedPgs = 50;

/** Returns the address of the monitor on a node. */
export function monitorAddress({ nodes }: SimCluster, name: string): string {
  return `${nodes.get(name)?.ip}:6789/0`;
}

export function cephStatus(cluster: SimCluster, ceph: SimCeph): unknown {
  const quorum = monitorQuorum(cluster, ceph);
  // Without a manager, the monitors keep serving the last states that it sent.
  const pgs = reportedPlacementGroups(cluster, ceph).map((pg) =>
    ceph.areManagersStopped ? { ...pg, state: 'active+clean' } : pg,
  );
  const checks = healthChecks(cluster, ceph, pgs);
  const severities = Object.values(checks).map(({ severity }) => severity);
  const states = new Map<string, number>();
  for (const { state } of pgs) states.set(state, (states.get(state) ?? 0) + 1);
  return {
    fsid: '5d1c7e0a-3b52-4f6e-9a41-c0ffee000001',
    health: {
      status: severities.find((severity) => severity === 'HEALTH_ERR') ?? severities[0] ?? 'HEALTH_OK',
      checks,
      mutes: [],
    },
    quorum: quorum.map((name) => ceph.monitors.indexOf(name)),
    quorum_names: quorum,
    monmap: {
      stretch_mode: false,
      mons: ceph.monitors.map((name, rank) => ({ rank, name, public_addr: monitorAddress(cluster, name) })),
    },
    mgrmap: {
      available: !ceph.areManagersStopped,
      active_name: ceph.areManagersStopped ? '' : ceph.manager.node,
    },
    osdmap: {
      num_osds: ceph.osds.length,
      num_up_osds: ceph.osds.filter((osd) => isOsdUp(cluster, osd)).length,
      num_in_osds: ceph.osds.filter(({ isOut }) => !isOut).length,
      num_remapped_pgs: 0,
    },
    pgmap: {
      num_pgs: pgs.length,
      num_pools: ceph.pools.length,
      pgs_by_state: [...states].map(([name, count]) => ({ state_name: name, count })),
    },
  };
}

interface HealthCheck {
  readonly severity: string;
  readonly muted: boolean;
  readonly summary: { readonly message: string; readonly count: number };
  readonly detail: readonly { readonly message: string }[];
}

function healthChecks(
  cluster: SimCluster,
  ceph: SimCeph,
  pgs: readonly SimPlacementGroup[],
): Record<string, HealthCheck> {
  const checks: Record<string, HealthCheck> = {};
  const raise = (
    code: string,
    message: string,
    details: readonly string[],
    severity = 'HEALTH_WARN',
  ): void => {
    checks[code] = {
      severity,
      muted: false,
      summary: { message, count: Math.max(1, details.length) },
      detail: details.slice(0, maxListedPgs).map((line) => ({ message: line })),
    };
  };
  const raiseFor = (code: string, message: (count: number) => string, details: readonly string[]): void => {
    if (details.length > 0) raise(code, message(details.length), details);
  };
  const pgLines = (matches: (state: string) => boolean): string[] =>
    pgs
      .filter(({ state }) => matches(state))
      .map(({ id, state, acting }) => `pg ${id} is ${state}, acting [${acting}]`);
  const quorum = monitorQuorum(cluster, ceph);
  raiseFor(
    'MON_DOWN',
    (count) => `${count}/${ceph.monitors.length} mons down, quorum ${quorum}`,
    ceph.monitors
      .filter((name) => !quorum.includes(name))
      .map((name) => `mon.${name} is down (out of quorum)`),
  );
  raiseFor(
    'OSD_DOWN',
    (count) => `${count} osds down`,
    ceph.osds
      .filter((osd) => !osd.isOut && !isOsdUp(cluster, osd))
      .map(({ id, node }) => `osd.${id} (root=default,host=${node}) is down`),
  );
  raiseFor(
    'PG_AVAILABILITY',
    (count) => `Reduced data availability: ${count} pgs inactive`,
    pgLines((state) => !state.startsWith('active')),
  );
  raiseFor(
    'PG_DEGRADED',
    (count) => `Degraded data redundancy: ${count} pgs degraded`,
    pgLines((state) => state.includes('degraded')),
  );
  if (ceph.areManagersStopped) raise('MGR_DOWN', 'no active mgr', []);
  if (ceph.flags.length > 0) raise('OSDMAP_FLAGS', `${ceph.flags} flag(s) set`, []);
  for (const { code, message, severity } of ceph.checks) raise(code, message, [], severity);
  return checks;
}
