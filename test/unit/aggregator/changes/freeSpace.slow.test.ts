import assert from 'node:assert/strict';
import { spaceScanMessages } from '../../../../src/aggregator/changes/checks/guards/volumes/spaceScanMessages.ts';
import { operatorPrivileges } from '../../../../src/contract/config/accessLevels.ts';
import type { ApprovalRequest } from '../../../../src/contract/intent/approvalRequest.ts';
import { HttpFailure } from '../../../../src/http/httpFailure.ts';
import { type PveParams, sendDestroy } from '../../../../src/pve/pveClient.ts';
import { ceph, localZfs } from '../../../../src/simulator/world/defaultWorld/commonSpecs.ts';
import { stopGuest } from '../../../../src/simulator/world/guestJobs.ts';
import { moveGuest } from '../../../../src/simulator/world/model.ts';
import { createRandom } from '../../../../src/simulator/world/random.ts';
import type { Volume } from '../../../../src/simulator/world/volumes.ts';
import { enableWrites } from '../../../support/alarmLifecycle/contradictions.ts';
import {
  approveDeletion,
  executeDeletion,
  finishDeletion,
  listReclaimable,
  requestsPath,
  startDeletion,
} from '../../../support/alarmLifecycle/freeSpace.ts';
import type { Step } from '../../../support/alarmLifecycle/scenario.ts';
import { perform } from '../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import { localLvm, type SiteOptions } from '../../../support/alarmLifecycle/siteOptions.ts';
import { minuteMs, powerOff } from '../../../support/alarmLifecycle/steps.ts';
import { clusterKey as cluster } from '../../../support/alarmSimulation/simulatedCluster.ts';
import { putBackup, putDisk, putGuest } from '../../../support/putGuest.ts';
import { logTask, putVolume, setOption } from '../../../support/refusals/storageSteps.ts';
import { revoke } from '../../../support/refusals/withholdings.ts';

const node = 'sim-n02';
const otherNode = 'sim-n03';
const dayMs = 24 * 60 * minuteMs;
const auditor = ['Sys.Audit', 'VM.Audit', 'Datastore.Audit'];

describe('freeing space', () => {
  let site: Site;
  let storage: string;
  afterEach(() => site.dispose());

  async function open(options: SiteOptions = {}): Promise<void> {
    storage = options.storage ?? 'local-lvm';
    site = new Site({ storage: 'local-lvm', ...options });
    await site.start();
    await site.run(10_000);
    await enableWrites(site);
  }
  const disk = (vmid: number, key?: string, on = node): Volume =>
    putDisk(site.actualState, vmid, storage, { key, node: on, nowMs: site.clock.now() });
  const exists = (volume: Volume): boolean =>
    site.actualState.volumes.find(volume.node, volume.volid) !== undefined;
  const list = (name = storage, on = node) => listReclaimable(site, name, on);
  const states = ({ volumes = [] }: ApprovalRequest) => volumes.map(({ state }) => state);
  /** Returns `offered`, the reason for keeping it, or `null` if it is not listed. */
  async function verdictOn(volume: Volume): Promise<string | null> {
    const { volumes, kept } = await list(volume.storage, volume.node || node);
    if (volumes.some((row) => row.volume === volume.volid)) return 'offered';
    return kept.find((row) => row.volume === volume.volid)?.code ?? null;
  }
  async function finishTask(call: Promise<unknown>): Promise<void> {
    const path = `/nodes/${node}/tasks/${await site.waitFor(call)}/status`;
    const read = async () => ((await site.operatorApi.get(path)) as { exitstatus?: string }).exitstatus;
    while ((await read()) === undefined) await site.run(5_000);
    assert.equal(await read(), 'OK');
  }
  const post = (path: string, params: PveParams) =>
    finishTask(site.operatorApi.write('POST', `/nodes/${node}/${path}`, params));
  const create = (vmid: number) => post('qemu', { vmid, scsi0: `${storage}:1` });
  function destroy(vmid: number): Promise<void> {
    stopGuest(site.guest(vmid));
    return finishTask(site.operatorApi[sendDestroy](`/nodes/${node}/qemu/${vmid}?purge=1`));
  }
  async function backUp(vmid: number, params: PveParams = {}): Promise<Volume> {
    await post('vzdump', { vmid, storage: 'pbs', remove: 0, ...params });
    return site.actualState.volumes.listByGuest(vmid).at(-1) ?? assert.fail();
  }
  function image(name: string, on = 'local'): Volume {
    const volume: Volume = {
      volid: `${on}:iso/${name}`,
      storage: on,
      node: site.storage(on).shared ? '' : node,
      content: 'iso',
      format: 'iso',
      vmid: null,
      parent: null,
      ctime: 1,
      sizeBytes: 1_000,
      allocatedBytes: 1_000,
    };
    site.actualState.volumes.add(volume);
    return volume;
  }

  describe('a disk whose name is in use on Ceph, which reports no times', () => {
    const pool = (name: string, configuration: Record<string, string>) => ({
      ...ceph,
      storage: name,
      configuration,
    });
    for (const [source, verdict] of [
      [localZfs, 'offered'],
      [pool('other-pool', { pool: 'slow' }), 'offered'],
      [pool('other-namespace', { pool: 'ceph-vm', namespace: 'old' }), 'offered'],
      [pool('other-address', { pool: 'ceph-vm', monhost: '127.0.0.9' }), 'may_be_alias'],
    ] as const)
      it(`is ${verdict === 'offered' ? 'offered' : 'kept'} on ${source.storage}`, async () => {
        await open({ storage: 'local-lvm', spec: { storages: [localLvm, ceph, source] } });
        const old = putDisk(site.actualState, 101, source.storage, { key: 'unused0', node });
        const moved = old.volid.replace(source.storage, ceph.storage);
        await perform(site, [putVolume(moved), setOption(101, 'scsi5', moved)]);
        assert.equal(await verdictOn(old), verdict);
      });
  });

  describe('a detached disk', () => {
    it('is deleted with its entry, and the journal names it', async () => {
      await open();
      const disks = [disk(101, 'unused0'), disk(101, 'unused1')];
      const listed = await list();
      assert.deepEqual(
        listed.volumes.map(({ volume, freed_bytes }) => [volume, freed_bytes]),
        disks.map(({ volid }) => [volid, null]),
      );
      assert.equal((await executeDeletion(site, await approveDeletion(site, listed))).outcome, 'done');
      assert.deepEqual([disks.some(exists), site.guest(101).config.has('unused1')], [false, false]);
      const [entry] = (await site.store.audit.list({ action: 'deletion_request_execute' })).entries;
      assert.partialDeepStrictEqual(entry, {
        target: 'storage/local-lvm',
        result: 'succeeded',
        outcome: { deleted: disks.map(({ volid }) => volid) },
      });
    });

    const uses: Record<string, [code: string, use: (volume: Volume) => unknown]> = {
      'another guest uses it': ['in_use', ({ volid }) => site.guest(104).config.set('scsi5', volid)],
      'a pending change uses it': ['in_use', ({ volid }) => site.guest(104).pending.set('scsi5', volid)],
      'it is saved memory': ['in_use', ({ volid }) => site.guest(104).config.set('vmstate', volid)],
      'a guest uses its path': [
        'in_use',
        ({ volid }) => site.guest(104).config.set('scsi5', volid.replace('local-lvm:', '/dev/pve/')),
      ],
      'a guest may use it through another storage': [
        'may_be_alias',
        ({ volid }) => site.guest(104).config.set('scsi5', volid.replace('local-lvm', 'hidden')),
      ],
      'a snapshot uses it': [
        'in_snapshot',
        async ({ volid }) => {
          site.guest(101).config.set('scsi5', volid);
          await post('qemu/101/snapshot', { snapname: 'before' });
          site.guest(101).config.delete('scsi5');
        },
      ],
      'a linked clone depends on it': [
        'in_use',
        ({ volid }) => site.guest(104).config.set('scsi5', `${volid}/vm-104-disk-5`),
      ],
      'its guest is locked': ['guest_locked', () => Object.assign(site.guest(101), { lock: 'migrate' })],
      'its guest is protected': [
        'guest_protected',
        () => site.operatorApi.write('PUT', `/nodes/${node}/qemu/101/config`, { protection: 1 }),
      ],
      'its guest has pending changes': ['pending_changes', () => site.guest(101).pending.set('cores', '7')],
      'a clone is running': [
        'task_running',
        () => site.operatorApi.write('POST', `/nodes/${node}/qemu/104/clone`, { newid: 300, full: 1 }),
      ],
      'the token does not see all guests': [
        'guests_hidden',
        () =>
          site.setPermissions([
            { path: '/', privileges: ['Sys.Audit', 'Datastore.Audit', 'Datastore.Allocate'] },
            { path: '/vms/101', privileges: ['VM.Audit'] },
          ]),
      ],
    };
    for (const [title, [code, use]] of Object.entries(uses))
      it(`is kept despite its approval if ${title}`, async () => {
        await open();
        const volume = disk(101, 'unused0');
        const request = await approveDeletion(site, await list());
        await use(volume);
        assert.equal(await verdictOn(volume), code);
        assert.equal((await startDeletion(site, request)).statusCode, 409);
        assert.ok(exists(volume));
      });

    it('is kept if another volume has taken its name', async () => {
      await open();
      const volume = disk(101, 'unused0');
      const request = await approveDeletion(site, await list());
      site.actualState.volumes.put({ ...volume, ctime: volume.ctime + 1 });
      assert.equal((await startDeletion(site, request)).statusCode, 409);
    });
  });

  it('offers only detached disks on shared storage, and none beside foreign disks or an offline node', async () => {
    await open({ storage: 'nas' });
    const detached = disk(101, 'unused0');
    assert.deepEqual(
      [await verdictOn(detached), await verdictOn(image('a.iso', 'nas'))],
      ['offered', 'shared_storage'],
    );
    assert.deepEqual(
      [await verdictOn(disk(900)), await verdictOn(detached)],
      ['shared_storage', 'shared_storage'],
    );
    await perform(site, powerOff(2));
    await site.run(minuteMs);
    assert.equal(await verdictOn(detached), 'node_offline');
  });

  it('offers the unlisted disk of a guest after a day', async () => {
    await open();
    await create(300);
    const volume = disk(300);
    assert.equal(await verdictOn(volume), 'recent');
    site.clock.sleep(dayMs);
    assert.equal(await verdictOn(volume), 'offered');
  });

  it('says that backing files were not checked if the token cannot list all disks', async () => {
    await open();
    image('base.img');
    const hasNote = async () => (await list('local')).notes.includes(spaceScanMessages.backingUnchecked());
    assert.equal(await hasNote(), false);
    await perform(site, revoke('VM.Config.Disk'));
    assert.equal(await hasNote(), true);
  });

  it('needs the node of a local storage', async () => {
    await open();
    await assert.rejects(listReclaimable(site, storage, null), /node_required/);
  });

  it('names a recent snapshot, and offers it once it is old', async () => {
    await open();
    await post('qemu/101/snapshot', { snapname: 'before' });
    const isListed = async () => (await list()).snapshots.some(({ name }) => name === 'before');
    const isNamed = async () => (await list()).notes.some((note) => note.includes('"before"'));
    assert.deepEqual([await isListed(), await isNamed()], [false, true]);
    site.responseEdits.set('snapshots', (rows) => (rows as object[]).map((row) => ({ ...row, snaptime: 1 })));
    assert.deepEqual([await isListed(), await isNamed()], [true, false]);
  });

  it('deletes the backups of a deleted guest, except protected and foreign ones', async () => {
    await open();
    await create(300);
    const backups = [await backUp(300), await backUp(300, { protected: 1 })];
    backups.push(
      site.actualState.volumes.find(node, putBackup(site.actualState, 300, { storage: 'pbs' })) ??
        assert.fail(),
    );
    assert.deepEqual((await list('pbs')).volumes, []);
    await destroy(300);
    await executeDeletion(site, await approveDeletion(site, await list('pbs')));
    assert.deepEqual(backups.map(exists), [false, true, true]);
  });

  for (const type of ['local-lvm', 'local-zfs'] as const)
    it(`keeps the disk on ${type} and the backup of a lost guest, also after its VMID was reused and deleted`, async () => {
      await open({ storage: type });
      const backup = { ...(await backUp(101)), vmid: 300, volid: 'pbs:backup/vm/300/2020-01-01T00:00:00Z' };
      site.actualState.volumes.put(backup);
      const volume = disk(300);
      const verdicts = async () => [await verdictOn(volume), await verdictOn(backup)];
      assert.deepEqual(await verdicts(), ['not_deleted', 'not_deleted']);
      await site.run(5_000);
      await create(300);
      assert.deepEqual(await verdicts(), [type === 'local-zfs' ? 'adopt_first' : 'origin_unknown', null]);
      await destroy(300);
      assert.deepEqual(await verdicts(), ['origin_unknown', 'foreign_backup']);
    });

  describe('a replica', () => {
    let replica: Volume;
    const copyOn = (name: string): Volume =>
      site.actualState.volumes.find(name, 'local-zfs:vm-101-disk-0') ?? assert.fail();
    const dropJob = () => site.operatorApi[sendDestroy]('/cluster/replication/101-0?force=1');
    beforeEach(async () => {
      await open({ storage: 'local-zfs', replications: [{ guest: 101, target: otherNode }] });
      replica = copyOn(otherNode);
    });

    it('is offered only without a job, and while its original exists', async () => {
      assert.equal(await verdictOn(replica), 'replicated');
      await dropJob();
      assert.equal(await verdictOn(replica), 'offered');
      site.actualState.volumes.free(copyOn(node));
      assert.equal(await verdictOn(replica), 'may_be_newest');
    });

    it('is kept on a node that its guest has left without a migration', async () => {
      await post('qemu/101/status/stop', {});
      await dropJob();
      moveGuest(site.actualState, site.guest(101), otherNode, true);
      await site.run(15_000);
      assert.equal(await verdictOn(copyOn(node)), 'may_be_newest');
    });

    const doubts: Record<string, Step> = {
      'a restore is running': logTask('qmrestore', 400, { status: 'running' }),
      'a hidden guest has taken its VMID': (site) =>
        site.responseEdits.set('nextVmid', () => {
          throw new HttpFailure('httpError', 'simulator', 'VM 101 already exists', { httpStatus: 400 });
        }),
      'its VMID is not confirmed as free': (site) => site.responseEdits.set('nextVmid', () => '999'),
    };
    for (const [title, doubt] of Object.entries(doubts))
      it(`outlives the deletion of its guest if ${title}`, async () => {
        const guest = { vmid: 101, kind: 'qemu', node };
        stopGuest(site.guest(101));
        await site.request('PATCH', '/intent/settings', {
          intent_apply_authorization_self_approve_allowed: true,
        });
        const request = await site.request<ApprovalRequest>('POST', requestsPath, { ...guest, cluster });
        for (const step of ['approve', 'execute'])
          await site.request('POST', `${requestsPath}/${request.id}/${step}`, guest);
        await perform(site, doubt);
        const { warning } = await finishDeletion(site, request);
        assert.ok(warning?.includes(replica.volid) && exists(replica), warning ?? '');
      });

    it('of a deleted guest needs a new request if its VMID was used again', async () => {
      await destroy(101);
      const request = await approveDeletion(site, await list(storage, otherNode));
      await create(101);
      await destroy(101);
      assert.equal((await startDeletion(site, request)).statusCode, 409);
    });
  });

  describe('a request', () => {
    let images: Volume[];
    const listImages = async () => {
      const all = await list('local');
      return {
        ...all,
        volumes: all.volumes.filter(({ volume }) => images.some(({ volid }) => volid === volume)),
      };
    };
    const requestImage = () =>
      site.send('POST', `${requestsPath}/volumes`, {
        cluster,
        storage: 'local',
        node,
        volumes: ['local:iso/a.iso'],
      });
    beforeEach(async () => {
      await open();
      images = ['a.iso', 'b(1).iso', 'd.iso'].map((name) => image(name));
    });

    it('is replaced by a command if the token lacks the privilege', async () => {
      site.setPermissions([{ path: '/', privileges: [...auditor, ...operatorPrivileges] }]);
      assert.partialDeepStrictEqual((await listImages()).volumes[1], {
        missing_privilege: 'Datastore.Allocate',
        command: "pvesm free 'local:iso/b(1).iso'",
        freed_bytes: 1_000,
      });
      assert.equal((await requestImage()).statusCode, 409);
    });

    it('is not offered for a name with a space, which Proxmox cannot route', async () => {
      assert.equal(await verdictOn(image('a b.iso')), 'unusual_name');
    });

    it('needs a second person, and is the only open one of its storage', async () => {
      const request: ApprovalRequest = JSON.parse((await requestImage()).body);
      const approval = await site.send('POST', `${requestsPath}/${request.id}/approve`, {
        action: request.action,
        storage: 'local',
      });
      assert.deepEqual(
        [approval, await startDeletion(site, request), await requestImage()].map(
          ({ statusCode }) => statusCode,
        ),
        [403, 409, 409],
      );
      disk(101, 'unused0');
      assert.equal((await approveDeletion(site, await list())).state, 'approved');
    });

    it('is listed, but cannot be executed by the calls of released clients', async () => {
      const { id } = await approveDeletion(site, await listImages());
      const count = async (query: string) =>
        (await site.request<{ requests: unknown[] }>('GET', requestsPath + query)).requests.length;
      assert.deepEqual([await count(''), await count('?action=destroy')], [1, 0]);
      assert.equal(
        (await site.send('POST', `${requestsPath}/${id}/execute`, { vmid: 0, node, kind: 'qemu' }))
          .statusCode,
        409,
      );
    });

    const interruptions = {
      'the aggregator restarts': () => site.start(),
      'writes are turned off': () =>
        site.request('PATCH', '/intent/settings', { netbox_to_proxmox_enabled: false }),
    };
    for (const [title, interrupt] of Object.entries(interruptions))
      it(`keeps the remaining volumes if ${title}`, async () => {
        const request = await approveDeletion(site, await listImages());
        let writes = 0;
        site.live.writes.event(() => {
          writes += 1;
        });
        await startDeletion(site, request);
        while (writes === 0) await site.clock.advance(10);
        await interrupt();
        const result = await finishDeletion(site, request);
        assert.deepEqual(
          [result.outcome, states(result), images.map(exists), writes],
          ['partly_done', ['deleted', 'kept', 'kept'], [false, true, true], 1],
        );
      });
  });

  for (let seed = 1; seed <= 12; seed += 1)
    it(`deletes no volume that a second administrator starts to use (seed ${seed})`, async () => {
      await open();
      const random = createRandom(seed);
      const candidates = [disk(101, 'unused0'), disk(101, 'unused1'), disk(104, 'unused0')];
      for (const vmid of [300, 301, 302]) {
        await create(vmid);
        candidates.push(disk(vmid));
        await destroy(vmid);
      }
      const others = [...site.actualState.volumes.all].filter((volume) => !candidates.includes(volume));
      const listed = await list();
      const request = await approveDeletion(site, { ...listed, volumes: random.shuffle(listed.volumes) });
      const user = putGuest(site.actualState, { vmid: 400, node, storage });
      const untouched = new Set(candidates);
      const used: Volume[] = [];
      function interfere(): void {
        const [volume] = random.shuffle([...untouched]);
        if (volume === undefined || random.next() < 0.4) return;
        untouched.delete(volume);
        const key = `scsi${used.push(volume)}`;
        const { volid } = volume;
        const vmid = volume.vmid ?? 0;
        const [use] = random.shuffle([
          () => user.config.set(key, volid),
          () => user.pending.set(key, volid),
          () => user.config.set(key, volid.replace('local-lvm:', '/dev/pve/')),
          () =>
            (
              site.actualState.guests.get(vmid) ?? putGuest(site.actualState, { vmid, node, storage })
            ).config.set(key, volid),
          () => site.actualState.volumes.put({ ...volume, ctime: Math.ceil(site.clock.now() / 1000) + 1 }),
        ]);
        use?.();
      }
      const entries = new Map(
        candidates.slice(0, 3).map((volume, index) => [`${volume.vmid} unused${index % 2}`, volume.volid]),
      );
      site.live.writes.event(({ pathParameters: { volume, vmid }, params }) => {
        const sent = volume ?? entries.get(`${vmid} ${params.delete}`);
        for (const candidate of untouched) if (candidate.volid === sent) untouched.delete(candidate);
        interfere();
      });
      interfere();
      const { volumes = [] } = await executeDeletion(site, request);
      const ids = (rows: readonly Volume[]) => rows.map(({ volid }) => volid).sort();
      assert.deepEqual(ids(candidates.filter(exists)), ids(used));
      assert.deepEqual(
        volumes.flatMap(({ volume, state }) => (state === 'deleted' ? [] : volume)).sort(),
        ids(used),
      );
      assert.ok(others.every(exists));
    });
});
