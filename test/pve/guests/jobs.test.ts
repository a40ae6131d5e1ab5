import assert from 'node:assert/strict';
import type { Guest } from '../support/guest.ts';
import type { AcceptanceTests, Lab } from '../support/lab.ts';

export default {
  runningGuests: 0,
  define: (lab) => describe('replication and backup jobs', () => defineTests(lab)),
} satisfies AcceptanceTests;

type Row = Readonly<Record<string, string | number | undefined>>;

const replicationOperations = [
  'replicate',
  'schedule_replication',
  'disable_replication',
  'enable_replication',
  'sync_replication',
  'repair_replication',
  'remove_replication',
] as const;

function defineTests(lab: Lab): void {
  const { aggregator, layout, pve, settings } = lab;
  const guests: Guest[] = [];
  afterEach(() => lab.destroy(...guests.splice(0)));

  it('creates, edits, runs, repairs and removes a replication job', async function () {
    const { localStorage } = settings;
    if ((await lab.storageConfig(localStorage)).type !== 'zfspool')
      lab.skip(this, `${localStorage} is not a ZFS pool`, replicationOperations);
    const guest = await lab.createContainer(layout.nodeA, { rootfs: `${localStorage}:1` });
    guests.push(guest);
    const { vmid } = guest;
    const target = layout.nodeB;
    const run = (operation: (typeof replicationOperations)[number], options = {}) =>
      aggregator.expectSuccess({ operation, vmid, options: { target, ...options } });
    const job = async () =>
      (await pve.get<Row[]>('/cluster/replication')).find((row) => Number(row.guest) === vmid);
    const replicaCount = async () =>
      (await pve.get<Row[]>(`/nodes/${target}/storage/${localStorage}/content`, { vmid })).length;

    await run('replicate');
    assert.equal(await replicaCount(), 1);
    await run('schedule_replication', { schedule: '*/30' });
    await run('disable_replication');
    assert.equal((await job())?.disable, 1);
    await aggregator.expectRejected({ operation: 'sync_replication', vmid, options: { target } });
    await run('enable_replication');
    await run('sync_replication');
    await run('repair_replication');
    assert.deepEqual([(await job())?.schedule, await replicaCount()], ['*/30', 1]);
    await run('remove_replication');
    assert.deepEqual([await job(), await replicaCount()], [undefined, 0]);
  });

  it('creates a backup job that keeps all backups, adds a guest, enables it again, and limits it', async function () {
    const { backupStorage: storage } = settings;
    const jobs = () => pve.get<Row[]>('/cluster/backup');
    if ((await jobs()).some((row) => row.all && row.enabled !== 0 && (row.storage ?? storage) === storage))
      lab.skip(this, `another job backs up all guests to ${storage}`, [
        'create_backup_job',
        'add_to_backup_job',
        'enable_backup_job',
        'remove_from_backup_job',
        'set_retention',
      ]);
    const first = await lab.createContainer(layout.nodeA);
    guests.push(first);
    const second = await lab.createContainer(layout.nodeB);
    guests.push(second);
    const job = lab.tag;
    const read = async () => (await jobs()).find(({ id }) => id === job) ?? assert.fail('no job');

    await aggregator.expectSuccess({
      operation: 'create_backup_job',
      vmid: first.vmid,
      options: { job, storage, schedule: 'sat 02:00' },
    });
    await aggregator.expectSuccess({ operation: 'add_to_backup_job', vmid: second.vmid, options: { job } });
    await pve.write('PUT', `/cluster/backup/${job}`, { enabled: 0 });
    await aggregator.expectSuccess({ operation: 'enable_backup_job', vmid: first.vmid, options: { job } });
    const { vmid, enabled, 'prune-backups': retention } = await read();
    assert.deepEqual([vmid, enabled], [`${first.vmid},${second.vmid}`, 1]);
    assert.match(JSON.stringify(retention), /keep-all/);
    await aggregator.expectSuccess({
      operation: 'set_retention',
      node: layout.nodeA,
      options: { job, retention: 'keep-last=3' },
    });
    assert.match(JSON.stringify((await read())['prune-backups']), /keep-last/);

    for (const guest of [first, second])
      await aggregator.expectSuccess({
        operation: 'remove_from_backup_job',
        vmid: guest.vmid,
        options: { job },
      });
    const rest = await read();
    assert.deepEqual([String(rest.vmid), rest.enabled], [String(second.vmid), 0]);
  });
}
