import assert from 'node:assert/strict';
import { ClusterProbe } from '../../../../../src/aggregator/changes/facts/cluster/clusterProbe.ts';
import { readLastBackup } from '../../../../../src/aggregator/changes/workflows/approvals/readLastBackup.ts';
import type { StoredEvidence } from '../../../../../src/aggregator/collect/backups/storedEvidence.ts';
import type { IdChange } from '../../../../../src/aggregator/collect/vmids/relateGuests.ts';
import type { TestedBackup } from '../../../../../src/aggregator/store/repositories/restoreTestRepository.ts';
import { HttpFailure } from '../../../../../src/http/httpFailure.ts';
import { buildGuest, buildStorage } from '../../../../support/fleetBuilders.ts';
import { BackupCluster, jobStartLine, nightly } from './backupCluster.ts';

const disk = 'local-lvm:vm-101-disk-0,size=8G';
const vm = { name: 'db', meta: 'ctime=1000', smbios1: 'uuid=a', scsi0: disk };
const container = { hostname: 'dns', rootfs: disk, net0: 'name=eth0,hwaddr=BC:24:11:00:00:01' };
const otherMac = { net0: 'name=eth0,hwaddr=BC:24:11:00:00:02' };
const verified = (state: string, at: number) => ({
  verification: {
    state,
    upid: `UPID:pbs:01:02:03:${at.toString(16).padStart(8, '0')}:verify:main:root@pam:`,
  },
});

const snapshotName = (ctime: number) => `backup/vm/101/${new Date(ctime * 1000).toISOString().slice(0, 19)}Z`;
const snapshot = (ctime: number, more: object = {}) => ({
  volid: `pbs:${snapshotName(ctime)}`,
  ctime,
  ...more,
});
const tested = (name: string, result: TestedBackup['result'], atSeconds = 2500): TestedBackup => ({
  vmid: 101,
  storage: 'pbs',
  node: '',
  name,
  result,
  atMs: atSeconds * 1000,
});
const badSnapshot = tested(snapshotName(2000), 'damaged');
const changedMac = {
  guest: container,
  saved: { ...container, ...otherMac },
  idChanges: [{ before: ['bc:24:11:00:00:02'], after: ['bc:24:11:00:00:01'], seenAtMs: 2_500_000 }],
};

interface Situation {
  readonly tests?: TestedBackup[];
  readonly idChanges?: IdChange[];
  readonly guest?: object;
  /** Newest first. */
  readonly rows?: readonly object[];
  readonly saved?: object;
  readonly savedDisks?: readonly string[];
  readonly key?: string;
  /** The type of a task that ran after the backups. */
  readonly task?: string;
  /** The log of the task that wrote the newest backup. */
  readonly log?: readonly string[];
}

/** Returns what the fleet and an approver are told about guest 101. */
async function judge({
  guest = vm,
  rows = [{}],
  saved = guest,
  savedDisks = ['scsi0'],
  key,
  task,
  log,
  tests = [],
  idChanges = [],
}: Situation) {
  const kind = 'rootfs' in guest ? 'lxc' : 'qemu';
  const lines = [
    ...Object.entries(saved).map((entry) => entry.join(': ')),
    ...savedDisks.map((name) => `#qmdump#map:${name}:drive:local:raw:`),
  ];
  const upid = `UPID:pve1:01:02:00000BB8:${task}:101:root@pam:`;
  const responses: Record<string, unknown> = {
    '/storage': [{ storage: 'pbs', type: 'pbs', 'encryption-key': key }],
    '/cluster/status': [{ type: 'node', name: 'pve1', online: 1 }],
    '/cluster/resources': [
      { type: 'storage', storage: 'pbs', node: 'pve1', status: 'available', content: 'backup' },
    ],
    '/nodes/pve1/storage/pbs/content': rows.map((row, index) => ({
      volid: `pbs:${index}`,
      vmid: 101,
      subtype: kind,
      size: 2 ** 30,
      ctime: 2000 - index,
      ...row,
    })),
    '/access/permissions': { '/nodes/pve1': { 'Sys.Audit': 1 } },
    '/nodes/pve1/tasks': task ? [{ upid, type: task, status: 'OK', starttime: 3000, endtime: 3001 }] : [],
    [`/nodes/pve1/tasks/${encodeURIComponent(upid)}/log`]: [
      { n: 1, t: `restoring '${snapshot(2000).volid}'` },
    ],
    '/nodes/pve1/vzdump/extractconfig': saved instanceof Error ? saved : lines.join('\n'),
    [`/nodes/pve1/${kind}/101/config`]: guest,
  };
  const cluster = new BackupCluster();
  const record = buildGuest(101, { kind, node: 'pve1' });
  cluster.jobs = [nightly];
  cluster.permissions = { '/': { 'Datastore.Allocate': 1, 'Sys.Audit': 1 } };
  cluster.records = {
    ...cluster.records,
    guests: [record],
    storages: [buildStorage('pbs', { node: null, nodes: ['pve1'], content: ['backup'] })],
  };
  for (const [path, response] of Object.entries(responses)) cluster.responses.set(path, response);
  await cluster.tracker.reader.content.read(cluster.records);
  const storedEvidence: StoredEvidence = {
    lastTests: async () => [],
    testedBackups: async () => tests,
    saveTestedBackup: async (backup) => void tests.push(backup),
    inspections: async () => [],
    saveInspections: async () => undefined,
    newVolumes: async () => new Map(),
    idChanges: async () => idChanges,
  };
  cluster.tracker.reader.stored.source = storedEvidence;
  await cluster.tracker.reader.stored.refresh();
  await cluster.read();
  await cluster.tracker.reader.inspector.read();
  const { corruptVmids = [], unusableVmids = [] } = await cluster.read();
  if (log !== undefined) {
    responses['/nodes/pve1/tasks'] = [
      { upid: 'UPID:pve1:', type: 'vzdump', status: 'OK', starttime: 1990, endtime: 2100 },
    ];
    responses['/nodes/pve1/tasks/UPID%3Apve1%3A/log'] = log.map((line) => ({ t: line }));
  }
  const api = {
    storedEvidence,
    write: () => assert.fail('nothing is written'),
    async get(path: string) {
      const response = responses[path.replace(/\?.*/, '')];
      if (response instanceof Error) throw response;
      return response;
    },
  };
  const last = await readLastBackup(new ClusterProbe(api), { node: 'pve1', kind, vmid: 101 }, { ...guest });
  return {
    state: cluster.record(record.vmid).backup.state,
    hasAlarm: corruptVmids.length + unusableVmids.length > 0,
    last,
  };
}

const failure = (message: string) => new HttpFailure('httpError', 'pve1', message, { httpStatus: 500 });
const failed = verified('failed', 2500);

const situations: Record<string, Record<string, Situation>> = {
  usable: {
    'a container whose MAC address was changed': changedMac,
    'a file that follows one that failed its test': { rows: [{}, {}], tests: [tested('1', 'damaged')] },
    'a file whose copy on another node failed its test': {
      tests: [{ ...tested('0', 'damaged'), node: 'pve2' }],
    },
    'a snapshot that was verified after its test failed': {
      rows: [snapshot(2000, verified('ok', 2600))],
      tests: [badSnapshot],
    },
    'a snapshot that builds on one that passed after the damage': {
      rows: [snapshot(2900)],
      tests: [badSnapshot, tested(snapshotName(2600), 'intact', 2700)],
    },
    'a backup that was never verified': {},
    'a renamed VM': { saved: { ...vm, name: 'old' } },
    'a VM that was restored from it': { task: 'qmrestore' },
    'a VM that was restored from it with new IDs': {
      saved: { ...vm, smbios1: 'uuid=b' },
      rows: [snapshot(2000)],
      task: 'qmrestore',
    },
    'a container that was restored from it with new IDs': {
      guest: container,
      saved: { ...container, ...otherMac },
      rows: [snapshot(2000)],
      task: 'vzrestore',
    },
    'a VM without disks': { guest: { ...vm, scsi0: 'none,media=cdrom' }, savedDisks: [] },
    "a backup with the storage's key": { rows: [{ encrypted: 'AA:BB' }], key: 'aa:bb' },
    'a readable backup whose key the storage does not list': { rows: [{ encrypted: 'aa:bb' }] },
    'a backup while the next one is running': { rows: [{ size: 1 }, {}] },
    'a backup that follows a damaged one': { rows: [{ ctime: 2600 }, failed] },
  },
  none: {
    'a container that was replaced between two reads of its settings': { ...changedMac, task: 'vzdestroy' },
    'a backup that is older than the VM': { guest: { ...vm, meta: 'ctime=2500' }, saved: vm },
    "an earlier guest's damaged backup": { guest: { ...vm, meta: 'ctime=2500' }, rows: [failed] },
    'a backup of the other guest type': { rows: [{ subtype: 'lxc' }] },
    'many backups of an earlier clone of the same template': {
      saved: { ...vm, smbios1: 'uuid=b' },
      rows: [{}, {}, {}, {}, {}],
    },
    'an earlier container': { guest: container, saved: { ...container, ...otherMac } },
    'an earlier container with the same address': { guest: container, task: 'vzcreate' },
    'an unfinished backup': { rows: [{ size: 1 }] },
  },
  corrupt: {
    'a file that failed its test': { tests: [tested('0', 'damaged')] },
    'a file whose extraction failed without a cause': { tests: [tested('0', 'doubtful')] },
    'snapshots that were verified before a test failed': {
      rows: [snapshot(2000, verified('ok', 2100)), snapshot(1900, verified('ok', 2100))],
      tests: [badSnapshot],
    },
    'a snapshot that builds on a pruned one that failed its test': {
      rows: [snapshot(2900)],
      tests: [badSnapshot],
    },
    'a failed verification': { rows: [failed] },
    'a failed verification behind an unfinished backup': { rows: [{ size: 1 }, failed] },
    'an older backup that was verified before the damage was found': { rows: [failed, verified('ok', 2100)] },
    'a newer backup that was verified before an older one failed': { rows: [verified('ok', 2100), failed] },
    'an empty file': { rows: [{ size: 0 }] },
    'an archive without a configuration': { saved: failure('ERROR: archive contains no configuration file') },
  },
  newestCorrupt: {
    'a file that precedes one that failed its test': { rows: [{}, {}], tests: [tested('0', 'damaged')] },
    'an older snapshot that passed a later test': {
      rows: [snapshot(2000), snapshot(1900)],
      tests: [badSnapshot, tested(snapshotName(1900), 'intact', 2600)],
    },
    'an older backup that was verified again': { rows: [failed, verified('ok', 2500)] },
  },
  unusable: {
    'a backup with another key': { rows: [{ encrypted: 'aa:bb' }], key: 'cc:dd' },
    'an encrypted backup on a storage without a key': {
      rows: [{ encrypted: 'aa:bb' }],
      saved: failure('missing key'),
    },
    'a backup without disks': { savedDisks: [] },
    'a backup of only the EFI disk': { guest: { ...vm, efidisk0: disk }, savedDisks: ['efidisk0'] },
  },
  unknown: {
    'a backup whose configuration cannot be read': { saved: failure('connection refused') },
  },
};

describe("the verdict on a guest's backups", () => {
  const approvals: Record<string, string> = { usable: 'found', newestCorrupt: 'found', unknown: 'unknown' };
  for (const [expected, cases] of Object.entries(situations))
    for (const [title, situation] of Object.entries(cases))
      it(`is ${expected} for ${title}, in the fleet and in an approval`, async () => {
        const { state, hasAlarm, last } = await judge(situation);
        assert.deepEqual(
          { state, hasAlarm, approval: last.state },
          {
            state: expected,
            hasAlarm: /corrupt|unusable/i.test(expected),
            approval: approvals[expected] ?? 'none_visible',
          },
        );
      });

  it('remembers the verification that ended a doubt after its snapshot is pruned', async () => {
    const tests = [badSnapshot];
    await judge({ tests, rows: [snapshot(2600, verified('ok', 2700))] });
    assert.equal((await judge({ tests, rows: [snapshot(2900)] })).state, 'usable');
  });

  it('names a disk that was added after the backup, without an alarm', async () => {
    const { hasAlarm, last } = await judge({
      guest: { ...vm, scsi1: 'local-lvm:vm-101-disk-1,size=8G' },
      saved: vm,
    });
    assert.deepEqual({ hasAlarm, missing: last.missing_disks }, { hasAlarm: false, missing: ['scsi1'] });
  });

  it('names a mount point that the backup task skipped despite its setting', async () => {
    const guest = { ...container, mp0: `${disk},mp=/data,backup=1` };
    const logOf = (vmid: number, keys: readonly string[]) => [
      `INFO: Starting Backup of VM ${vmid} (lxc)`,
      ...keys.map((key) => `INFO: including mount point ${key} ('/') in backup`),
      `INFO: Finished Backup of VM ${vmid} (00:00:09)`,
    ];
    const missingWith = async (...keys: string[]) =>
      (await judge({ guest, log: [...logOf(101, keys), ...logOf(102, ['rootfs', 'mp0'])] })).last
        .missing_disks;
    assert.deepEqual(await missingWith('rootfs'), ['mp0']);
    assert.deepEqual(await missingWith('rootfs', 'mp0'), []);
    assert.deepEqual(await missingWith(), []);
  });

  it('counts a backup whose pruning failed, and reports the failure until a run succeeds', async () => {
    const cluster = new BackupCluster();
    cluster.jobs = [nightly];
    cluster.addTask(
      10,
      [
        jobStartLine('--all 1 --storage pbs'),
        'ERROR: Backup of VM 101 failed - error pruning backups - check log',
      ],
      { status: 'job errors' },
    );
    await cluster.read();
    assert.equal(cluster.tracker.summary.failed?.[0]?.isPruneFailure, true);
    assert.notEqual(cluster.record(101).lastSuccessMs, null);
    cluster.addRun(1);
    assert.deepEqual(await cluster.failures(), []);
  });
});
