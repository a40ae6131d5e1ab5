import * as z from 'zod';
import { pveAptTransaction } from '../aptHistory.ts';
import {
  parseCephDaemons,
  parseCephFilesystems,
  parseCephPools,
  parseOsdHosts,
  parseOsdTree,
} from '../ceph/cephLayout.ts';
import { parseCephStatus } from '../ceph/cephStatus.ts';
import { parseOutdatedDaemons } from '../ceph/cephVersions.ts';
import { parseCrushRules } from '../ceph/crushRules.ts';
import {
  pveBackupDefaults,
  pveBackupJob,
  pveFirewallOptions,
  pveMapping,
  pvePruneMark,
  pveReplicationJob,
  pveReplicationState,
  pveScheduledRun,
} from '../clusterRecords.ts';
import { pveNodeRow } from '../clusterResources.ts';
import { pveClusterStatusRow, pveConfigNode, pveQdevice } from '../clusterStatus.ts';
import { parseDatacenterOptions } from '../datacenterOptions.ts';
import { pveGuestStatus, pveNodeGuest, pveRrdPoint } from '../guestDetail.ts';
import { readGuestFilesystems } from '../guestFilesystems.ts';
import { agentHostName, agentInterfaces, agentOsName, containerInterfaces } from '../guestHardware.ts';
import { parsePending } from '../guestPending.ts';
import { parseSnapshots } from '../guestSnapshots.ts';
import { pveHaGroup, pveHaResource, pveHaRule } from '../haConfig.ts';
import { pveHaStatusRow } from '../haStatus.ts';
import { parseLiveResources } from '../liveResources.ts';
import { pveManagerStatus } from '../managerStatus.ts';
import { parseMigrationCheck, pveMigrationCapabilities } from '../migrationPreconditions.ts';
import { parseJoinNodes, parseNodeCertificates } from '../nodeCertificates.ts';
import {
  pveCatalogRow,
  pveDiskLayout,
  pveInterfaceRow,
  pveMachine,
  pveNodeConfig,
  pveNodeRrdPoint,
  pveNodeStatus,
  pveNodeTime,
  pvePackageRow,
  pveServiceRow,
  pveVersion,
} from '../nodeDetail.ts';
import { diskSchema, parseZfsPoolDetails, pveVolumeGroups, pveZfsPool } from '../nodeDisks.ts';
import { parsePermissions } from '../permissions.ts';
import { parseSmartReport } from '../smartReport.ts';
import {
  pveNodeStorage,
  pveStorageConfig,
  pveStorageIdentity,
  pveStorageUsage,
  pveThinPool,
  pveVolume,
  pveVolumeAttributes,
} from '../storageRecords.ts';
import { pveClusterLogRow, pveTaskRow, pveTaskStatus } from '../tasks.ts';
import { readExpirations } from '../userExpiry.ts';
import type { RawRow } from '../values.ts';
import { isJsonObject, pveText, readFlag, readObject, readPositiveInteger, readText } from '../values.ts';
import { defineListReader, defineReader, defineSeriesReader } from './reader.ts';

/**
 * One reader for each GET endpoint of Proxmox that the product uses. Code outside `src/pve` builds no path for reading,
 * and the test of degraded responses takes its cases from this table.
 */
export const pveApi = {
  version: defineReader('/version', pveVersion),
  permissions: defineReader('/access/permissions', parsePermissions, ['path']),
  expirations: defineReader('/access/users', readExpirations, ['full']),

  clusterStatus: defineListReader('/cluster/status', pveClusterStatusRow),
  /** Omits the guests and storages that the token may not audit. */
  resources: defineReader('/cluster/resources', parseLiveResources, ['type']),
  options: defineReader('/cluster/options', parseDatacenterOptions),
  /** With `vmid`, use `readVmidState`, which interprets its errors. */
  nextVmid: defineReader('/cluster/nextid', readPositiveInteger, ['vmid']),
  configNodes: defineListReader('/cluster/config/nodes', pveConfigNode),
  qdevice: defineReader('/cluster/config/qdevice', (data) => pveQdevice.safeParse(data ?? {}).data ?? null),
  joinNodes: defineReader('/cluster/config/join', parseJoinNodes),
  /** Has 25 finished tasks per node. Omits the tasks of other users without `Sys.Audit` on `/`. */
  clusterTasks: defineListReader('/cluster/tasks', pveTaskRow),
  /** Newest first, and 50 lines by default. Omits the lines of other users without `Sys.Syslog` on `/`. */
  clusterLog: defineListReader('/cluster/log', pveClusterLogRow, ['max']),
  firewallOptions: defineReader('/cluster/firewall/options', pveFirewallOptions),
  backupJobs: defineListReader('/cluster/backup', pveBackupJob),
  /** The next runs of a schedule. Fails with 400 if the schedule is invalid. */
  scheduledRuns: defineListReader('/cluster/jobs/schedule-analyze', pveScheduledRun, [
    'schedule',
    'iterations',
  ]),
  /** Omits the jobs of guests that the token may not audit. */
  replicationJobs: defineListReader('/cluster/replication', pveReplicationJob),
  /** Only this reply has the digest, which covers all jobs. */
  replicationJob: defineReader('/cluster/replication/{id}', pveReplicationJob.extend({ digest: pveText })),
  /** Omits the pools that the token may not audit. */
  pools: defineListReader('/pools', (row: RawRow) => readText(row.poolid)),
  mappings: defineListReader('/cluster/mapping/{type}', pveMapping, ['check-node']),

  haStatus: defineListReader('/cluster/ha/status/current', pveHaStatusRow),
  managerStatus: defineReader('/cluster/ha/status/manager_status', pveManagerStatus),
  haResources: defineListReader('/cluster/ha/resources', pveHaResource),
  haResource: defineReader('/cluster/ha/resources/{sid}', (data) =>
    isJsonObject(data) ? pveHaResource(data) : null,
  ),
  haGroups: defineListReader('/cluster/ha/groups', pveHaGroup),
  haRules: defineListReader('/cluster/ha/rules', pveHaRule),

  nodes: defineListReader('/nodes', pveNodeRow),
  nodeStatus: defineReader('/nodes/{node}/status', pveNodeStatus),
  nodeVersion: defineReader('/nodes/{node}/version', pveVersion),
  nodeConfig: defineReader('/nodes/{node}/config', pveNodeConfig),
  nodeTime: defineReader('/nodes/{node}/time', pveNodeTime),
  nodeLoad: defineSeriesReader('/nodes/{node}/rrddata', pveNodeRrdPoint),
  certificates: defineReader('/nodes/{node}/certificates/info', parseNodeCertificates),
  /** Includes changes that have not been applied. SDN VNets are listed only with the type `any_bridge`. */
  network: defineListReader('/nodes/{node}/network', pveInterfaceRow, ['type']),
  services: defineListReader('/nodes/{node}/services', pveServiceRow),
  packages: defineListReader('/nodes/{node}/apt/versions', pvePackageRow),
  updates: defineListReader('/nodes/{node}/apt/update', pvePackageRow),
  /** Newest first, and without a default limit. Since pve-manager 9.2.31. */
  aptHistory: defineListReader('/nodes/{node}/apt/history', pveAptTransaction, ['limit']),
  /** Has no size limit without `lastentries`, which works with the exclusive `until`, but not with `since`. */
  journal: defineListReader('/nodes/{node}/journal', z.string(), ['until', 'lastentries', 'priority']),
  machines: defineListReader('/nodes/{node}/capabilities/qemu/machines', pveMachine),
  cpuTypes: defineListReader('/nodes/{node}/capabilities/qemu/cpu', (row: RawRow) => readText(row.name)),
  migrationCapabilities: defineReader('/nodes/{node}/capabilities/qemu/migration', pveMigrationCapabilities),
  templateCatalog: defineListReader('/nodes/{node}/aplinfo', pveCatalogRow),
  /** Returns 50 lines by default, and all with a limit of 0. */
  replicationLog: defineListReader('/nodes/{node}/replication/{id}/log', (row: RawRow) => readText(row.t), [
    'limit',
  ]),
  replicationStates: defineListReader('/nodes/{node}/replication', pveReplicationState, ['guest']),
  disks: defineListReader('/nodes/{node}/disks/list', diskSchema.extend(pveDiskLayout.shape), [
    'skipsmart',
    'include-partitions',
  ]),
  smart: defineReader('/nodes/{node}/disks/smart', parseSmartReport, ['disk']),
  zfsPools: defineListReader('/nodes/{node}/disks/zfs', pveZfsPool),
  zfsPool: defineReader('/nodes/{node}/disks/zfs/{pool}', parseZfsPoolDetails),
  volumeGroups: defineReader('/nodes/{node}/disks/lvm', pveVolumeGroups),
  thinPools: defineListReader('/nodes/{node}/disks/lvmthin', pveThinPool),

  /** Newest first. By default, the last 50 finished tasks. Omits those of other users without `Sys.Audit` on the node. */
  nodeTasks: defineListReader('/nodes/{node}/tasks', pveTaskRow, [
    'vmid',
    'typefilter',
    'source',
    'errors',
    'limit',
    'since',
    'until',
  ]),
  taskStatus: defineReader('/nodes/{node}/tasks/{upid}/status', pveTaskStatus),
  taskLog: defineListReader('/nodes/{node}/tasks/{upid}/log', (row: RawRow) => readText(row.t), [
    'start',
    'limit',
  ]),

  /** Omits the storages that the token may not audit or use. */
  storages: defineListReader('/storage', pveStorageConfig),
  nodeStorages: defineListReader('/nodes/{node}/storage', pveNodeStorage, ['storage']),
  storageStatus: defineReader('/nodes/{node}/storage/{storage}/status', pveStorageUsage),
  /** The ID of a backup server. Since pve-storage 9.1.3. */
  storageIdentity: defineReader('/nodes/{node}/storage/{storage}/identity', pveStorageIdentity),
  storageLoad: defineSeriesReader('/nodes/{node}/storage/{storage}/rrddata', pveStorageUsage),
  /** Omits the volumes that the token may not use. For backups, see `canSeeBackups`. */
  storageContent: defineListReader('/nodes/{node}/storage/{storage}/content', pveVolume, ['content', 'vmid']),
  /** Needs the privileges that list the volume. Use `confirmsVolume`, which interprets its errors. */
  volume: defineReader('/nodes/{node}/storage/{storage}/content/{volume}', pveVolumeAttributes),
  /** Only `DELETE` on this path prunes. */
  prunePreview: defineListReader('/nodes/{node}/storage/{storage}/prunebackups', pvePruneMark, [
    'prune-backups',
    'vmid',
  ]),
  backupDefaults: defineReader('/nodes/{node}/vzdump/defaults', pveBackupDefaults, ['storage']),
  savedConfig: defineReader('/nodes/{node}/vzdump/extractconfig', readText, ['volume']),

  /** Omits the guests that the token may not audit. */
  nodeGuests: defineListReader('/nodes/{node}/{kind}', pveNodeGuest),
  /** Includes pending changes, unless `current` is 1. */
  guestConfig: defineReader('/nodes/{node}/{kind}/{vmid}/config', readObject, ['current', 'snapshot']),
  guestPending: defineReader('/nodes/{node}/{kind}/{vmid}/pending', parsePending),
  guestStatus: defineReader('/nodes/{node}/{kind}/{vmid}/status/current', pveGuestStatus),
  guestLoad: defineSeriesReader('/nodes/{node}/{kind}/{vmid}/rrddata', pveRrdPoint),
  guestFeature: defineReader(
    '/nodes/{node}/{kind}/{vmid}/feature',
    (data) => readFlag(readObject(data)?.hasFeature),
    ['feature'],
  ),
  migrationCheck: defineReader('/nodes/{node}/{kind}/{vmid}/migrate', parseMigrationCheck),
  snapshots: defineReader('/nodes/{node}/{kind}/{vmid}/snapshot', parseSnapshots),
  snapshotConfig: defineReader('/nodes/{node}/{kind}/{vmid}/snapshot/{snapshot}/config', readObject),
  containerInterfaces: defineReader('/nodes/{node}/lxc/{vmid}/interfaces', containerInterfaces),
  agentInterfaces: defineReader('/nodes/{node}/qemu/{vmid}/agent/network-get-interfaces', agentInterfaces),
  agentHostName: defineReader('/nodes/{node}/qemu/{vmid}/agent/get-host-name', agentHostName),
  /** A guest without `os-release` answers without a name. */
  agentOsInfo: defineReader('/nodes/{node}/qemu/{vmid}/agent/get-osinfo', (data) =>
    isJsonObject(data) ? { name: agentOsName(data) } : null,
  ),
  agentFilesystems: defineReader('/nodes/{node}/qemu/{vmid}/agent/get-fsinfo', readGuestFilesystems),

  clusterCephStatus: defineReader('/cluster/ceph/status', parseCephStatus),
  cephMetadata: defineReader('/cluster/ceph/metadata', (data) => ({
    osdHosts: parseOsdHosts(data),
    outdatedDaemons: parseOutdatedDaemons(data),
  })),
  cephStatus: defineReader('/nodes/{node}/ceph/status', parseCephStatus),
  cephOsds: defineReader('/nodes/{node}/ceph/osd', parseOsdTree),
  cephPools: defineReader('/nodes/{node}/ceph/pool', parseCephPools),
  cephMonitors: defineReader('/nodes/{node}/ceph/mon', parseCephDaemons),
  cephMetadataServers: defineReader('/nodes/{node}/ceph/mds', parseCephDaemons),
  cephFilesystems: defineReader('/nodes/{node}/ceph/fs', parseCephFilesystems),
  crushRules: defineReader('/nodes/{node}/ceph/crush', parseCrushRules),
} as const;
