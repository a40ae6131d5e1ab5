import type { Guest } from '../contract/model/guests/guest.ts';
import type { HaResource } from '../contract/model/placement.ts';
import type { ClusterResource } from '../contract/wire/cluster.ts';
import type { FleetStore } from '../domain/store/fleetStore.ts';
import { type ProxboxApiSections, rowsOrEmpty } from './proxboxApiSections.ts';

/** Converts proxbox-api responses to guest and HA resource records. */

/**
 * Builds a cluster's HA resources by joining the status rows with the configuration. If the configuration failed to
 * load, the previous values are kept.
 */
export function toResources(
  cluster: string,
  sections: ProxboxApiSections,
  store: FleetStore,
  nowMs: number,
): HaResource[] {
  const ha = rowsOrEmpty(sections.haStatus);
  const config = rowsOrEmpty(sections.haResources);
  const rows = rowsOrEmpty(sections.resources);
  const isConfigReported = sections.haResources.state === 'read';
  const previousSids = isConfigReported
    ? []
    : [...store.idsOf(cluster, 'resources')].flatMap((id) => store.list('resources').get(id)?.sid ?? []);
  const names = new Map(rows.map((row) => [row.vmid, row.name]));
  const services = new Map(
    ha.flatMap((row) => (row.type === 'service' && row.sid !== null ? [[row.sid, row]] : [])),
  );
  const configured = new Map(config.flatMap((row) => (row.sid === null ? [] : [[row.sid, row]])));
  return [...new Set([...services.keys(), ...configured.keys(), ...previousSids])].map((sid): HaResource => {
    const row = services.get(sid);
    const entry = configured.get(sid);
    const [kind = '', number = ''] = sid.split(':');
    const vmid = /^\d+$/.test(number) ? Number(number) : null;
    const id = `ha:${cluster}/${sid}`;
    const previous = store.list('resources').get(id);
    const state = row?.state ?? null;
    const fallback = isConfigReported ? undefined : previous;
    return {
      id,
      cluster,
      sid,
      kind: kind === 'vm' || kind === 'ct' ? kind : 'unknown',
      vmid,
      name:
        vmid === null
          ? null
          : (names.get(vmid) ?? (sections.resources.state === 'failed' ? previous?.name : null) ?? null),
      requestState: row?.request_state ?? entry?.request_state ?? entry?.state ?? null,
      crmState: row?.crm_state ?? entry?.crm_state ?? null,
      state,
      rawStatus: row?.status ?? null,
      node: row?.node === '---' ? null : (row?.node ?? entry?.node ?? null),
      group: entry?.group ?? fallback?.group ?? null,
      // proxbox-api drops zeros in the resource rows but keeps them in the status rows.
      maxRestart: row?.max_restart ?? entry?.max_restart ?? fallback?.maxRestart ?? null,
      maxRelocate: row?.max_relocate ?? entry?.max_relocate ?? fallback?.maxRelocate ?? null,
      failback: row?.failback ?? entry?.failback ?? fallback?.failback ?? null,
      comment: entry?.comment ?? fallback?.comment ?? null,
      target: null,
      maintenanceNode: null,
      configured: isConfigReported ? entry !== undefined : (previous?.configured ?? null),
      stateSinceMs: previous !== undefined && previous.state === state ? previous.stateSinceMs : nowMs,
    };
  });
}

/**
 * Builds a cluster's guests.
 *
 * @param isHaListComplete whether the HA rows were loaded. Without them, a guest cannot be reported as unmanaged.
 */
export function toGuests(
  cluster: string,
  rows: readonly ClusterResource[],
  resources: readonly HaResource[],
  isHaListComplete: boolean,
): Guest[] {
  const managed = new Set(resources.map((resource) => resource.vmid));
  return rows.flatMap((row): Guest[] => {
    if ((row.type !== 'qemu' && row.type !== 'lxc') || row.vmid === null) return [];
    const tags = row.tags;
    return [
      {
        id: `guest:${cluster}/${row.vmid}`,
        cluster,
        vmid: row.vmid,
        kind: row.type,
        name: row.name,
        node: row.node,
        status: row.status,
        haManaged:
          managed.has(row.vmid) || row.hastate !== null
            ? 'managed'
            : isHaListComplete
              ? 'notManaged'
              : 'unknown',
        haState: row.hastate,
        template: row.template === true || row.template === 1,
        lock: typeof row.lock === 'string' ? row.lock : null,
        tags: typeof tags === 'string' ? tags.split(/[;,\s]+/).filter((tag) => tag !== '') : [],
        pool: row.pool,
        cpuRatio: row.cpu,
        maxCpu: row.maxcpu,
        memoryBytes: row.mem,
        maxMemoryBytes: row.maxmem,
        maxDiskBytes: row.maxdisk,
        localResources: null,
      },
    ];
  });
}
