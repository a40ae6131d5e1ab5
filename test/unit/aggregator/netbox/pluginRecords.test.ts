import assert from 'node:assert/strict';
import { netboxFindingMessages } from '../../../../src/netbox/netboxFindingMessages.ts';
import type { ClusterExtras } from '../../../../src/netbox/source.ts';
import {
  endpointHost as host,
  registerEndpoint,
  registeredFleet,
} from '../../../support/netbox/netboxEndpoint.ts';
import { update } from '../../../support/netbox/netboxFleet.ts';
import { type NetBoxUnderTest, netboxTargetsWithPlugin } from '../../../support/netbox/netboxUnderTest.ts';

const pluginPath = '/plugins/proxbox';
const idOf = (value: unknown): unknown => (value as { id?: number } | null)?.id ?? value ?? null;

const storage = {
  name: 'nas',
  storage_type: 'dir',
  content: 'backup',
  path: '/mnt/nas',
  prune_backups: 'keep-last=3',
  max_protected_backups: 5,
  shared: true,
  enabled: true,
};
const backupJob = {
  id: 'backup-1',
  isEnabled: true,
  schedule: '21:00',
  storage: 'nas',
  node: null,
  selection: ['all'],
  comment: null,
};
const extras: ClusterExtras = {
  storages: [storage],
  backups: [
    {
      volume: 'nas:backup/vzdump-qemu-101.vma.zst',
      storage: 'nas',
      vmid: 101,
      timeSeconds: 1_790_000_000,
      sizeBytes: 3 * 2 ** 30,
      format: 'vma.zst',
      subtype: 'qemu',
      notes: null,
      verification: null,
    },
  ],
  hasAllBackups: true,
  tasks: [
    {
      upid: 'UPID:pve1:0016BB65:5D17DA62:6B2BC22E:qmstart:101:root@pam:',
      node: 'pve1',
      type: 'qmstart',
      vmid: 101,
      user: 'root@pam',
      startSeconds: 1_790_000_000,
      endSeconds: 1_790_000_003,
      result: 'OK',
    },
  ],
  replications: [
    {
      id: '101-0',
      vmid: 101,
      number: 0,
      target: 'pve1',
      source: null,
      schedule: '*/30',
      comment: null,
      isDisabled: false,
    },
  ],
  backupJobs: [backupJob],
};
/** Proxmox ends a description with a line break. */
const snapshots = [
  { name: 'before-upgrade', description: 'kernel 6.8\n', timeSeconds: 1_790_000_000, parent: null },
];

const withRecords = (more: Partial<ClusterExtras> = {}, parts: object = { snapshots }) => ({
  ...registeredFleet({ 101: { name: 'web', parts } }),
  extras: new Map([['prod', { ...extras, ...more }]]),
});

for (const [target, start] of netboxTargetsWithPlugin())
  describe(`the plugin's records in ${target}`, function () {
    this.timeout(300_000);
    let netbox: NetBoxUnderTest;

    beforeEach(async () => {
      netbox = await start();
      if (netbox.standIn === null) await netbox.empty();
    });
    afterEach(() => netbox.stop());

    const register = (more: object = {}): Promise<number> => registerEndpoint(netbox, more);

    it("link a snapshot to the first disk's storage, by which the dashboard counts it", async () => {
      await register();
      const disks = [{ key: 'scsi0', sizeBytes: 2 ** 30, storage: 'nas' }];
      await update(netbox, withRecords({}, { snapshots, disks }));
      const [snapshot] = await netbox.all(`${pluginPath}/snapshots/`);
      assert.equal(
        idOf(snapshot?.proxmox_storage),
        (await netbox.getByName(`${pluginPath}/storage/`, 'nas')).id,
      );
    });

    it('determine the site, tenant and device names, also in an incremental sync', async () => {
      const site = await netbox.put('/dcim/sites/', { name: 'Berlin', slug: 'berlin' });
      const tenant = await netbox.put('/tenancy/tenants/', { name: 'Shop', slug: 'shop' });
      await register({ site, tenant, node_device_name_template: '{node}.{cluster_slug}' });
      const fleet = withRecords();
      await update(netbox, { ...fleet, records: { ...fleet.records, guests: [] } });
      await update(netbox, fleet, { changed: ['vm:prod/101'] });
      const device = await netbox.getByName('/dcim/devices/', 'pve1.prod');
      const cluster = await netbox.getByName('/virtualization/clusters/', 'prod');
      const vm = await netbox.getByName('/virtualization/virtual-machines/', 'web');
      assert.deepEqual([device.site, device.tenant, cluster.tenant, vm.tenant].map(idOf), [
        site,
        tenant,
        tenant,
        tenant,
      ]);
      assert.deepEqual((await update(netbox, fleet)).outcome?.failed, []);
      assert.deepEqual((await update(netbox, fleet)).plan.changes, []);
    });

    it('link clusters, nodes and guests to their NetBox objects, with no writes on a repeat', async () => {
      const endpoint = await register();
      const { outcome } = await update(netbox, withRecords());
      assert.deepEqual(outcome?.failed, []);
      const [cluster] = await netbox.all(`${pluginPath}/proxmox-clusters/`);
      assert.equal(idOf(cluster?.endpoint), endpoint);
      assert.equal(
        idOf(cluster?.netbox_cluster),
        (await netbox.getByName('/virtualization/clusters/', 'prod')).id,
      );
      const [node] = await netbox.all(`${pluginPath}/proxmox-nodes/`);
      assert.equal(idOf(node?.netbox_device), (await netbox.getByName('/dcim/devices/', 'pve1')).id);
      const [state] = await netbox.all(`${pluginPath}/sync-state/virtual-machines/`);
      assert.deepEqual([idOf(state?.proxmox_node), state?.proxmox_vm_id], [node?.id, 101]);
      assert.deepEqual([state?.proxmox_qemu_agent, state?.proxmox_unprivileged_container], [true, null]);
      assert.equal(state?.proxmox_link, `https://${host}:8006/#v1:0:=qemu%2F101`);
      for (const path of ['snapshots', 'backups', 'task-history', 'replications', 'backup-routines'])
        assert.equal((await netbox.all(`${pluginPath}/${path}/`)).length, 1, path);
      assert.partialDeepStrictEqual((await netbox.all(`${pluginPath}/storage/`))[0], {
        ...storage,
        tags: [{ slug: 'proxbox' }],
      });
      const again = await update(netbox, withRecords());
      assert.deepEqual(again.plan.changes, []);
      assert.equal(again.requestCounts.writes, 0);
      assert.ok(again.requestCounts.reads <= 25, `${again.requestCounts.reads} reads`);
    });

    it('become stale only if a complete Proxmox list no longer has them', async () => {
      await register();
      await update(netbox, withRecords());
      const unread = withRecords(
        { backups: [], hasAllBackups: false, replications: null, backupJobs: null },
        {},
      );
      assert.deepEqual((await update(netbox, unread)).plan.changes, []);
      const { outcome } = await update(
        netbox,
        withRecords({ backups: [], replications: [], backupJobs: [], tasks: [] }, { snapshots: [] }),
      );
      assert.deepEqual(outcome?.failed, []);
      const statusOf = async (path: string) =>
        (await netbox.all(`${pluginPath}/${path}/`)).map(({ status }) => (status as { value: string }).value);
      for (const path of ['snapshots', 'replications', 'backup-routines'])
        assert.deepEqual(await statusOf(path), ['stale'], path);
      assert.deepEqual(await netbox.all(`${pluginPath}/backups/`), []);
      assert.equal((await netbox.all(`${pluginPath}/task-history/`)).length, 1);
    });

    it('cost no request for backups if the Proxmox token cannot list any', async () => {
      await register();
      await update(netbox, withRecords());
      const reads = async (more: Partial<ClusterExtras>) =>
        (await update(netbox, withRecords(more))).requestCounts.reads;
      assert.equal(await reads({ backups: [], hasAllBackups: false }), (await reads({})) - 1);
    });

    it('clear removed values, and never report an unknown state as healthy', async () => {
      await register();
      await update(netbox, withRecords({ backupJobs: [{ ...backupJob, node: 'pve1' }] }));
      const routine = async () => (await netbox.all(`${pluginPath}/backup-routines/`))[0];
      assert.notEqual(idOf((await routine())?.node), null);
      const fleet = withRecords({
        backupJobs: [{ ...backupJob, storage: null }],
        storages: [{ ...storage, path: null }],
      });
      const unknown = {
        clusters: fleet.records.clusters.map((cluster) => ({
          ...cluster,
          quorum: { ...cluster.quorum, state: 'unknown' as const },
        })),
        nodes: fleet.records.nodes.map((node) => ({ ...node, online: null })),
      };
      const { outcome } = await update(netbox, { ...fleet, records: { ...fleet.records, ...unknown } });
      assert.deepEqual(outcome?.failed, []);
      const { node, storage: target } = (await routine()) ?? assert.fail();
      assert.deepEqual([node, target], [null, null]);
      assert.equal((await netbox.all(`${pluginPath}/storage/`))[0]?.path, null);
      assert.equal((await netbox.all(`${pluginPath}/proxmox-clusters/`))[0]?.quorate, false);
      assert.equal((await netbox.all(`${pluginPath}/proxmox-nodes/`))[0]?.online, false);
    });

    it('are skipped for a cluster without a plugin endpoint', async () => {
      const { plan, outcome } = await update(netbox, withRecords());
      assert.deepEqual(outcome?.failed, []);
      assert.deepEqual(await netbox.all(`${pluginPath}/proxmox-clusters/`), []);
      assert.ok(plan.notes.some(({ code }) => code === netboxFindingMessages.noPluginEndpoint.code));
    });
  });
