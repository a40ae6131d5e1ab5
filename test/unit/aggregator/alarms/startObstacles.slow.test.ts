import assert from 'node:assert/strict';
import type * as z from 'zod';
import { queryRoutes } from '../../../../src/contract/fleet/queryRoutes.ts';
import { routes } from '../../../../src/contract/fleet/routes.ts';
import type { PlanReply } from '../../../../src/contract/intent/plan.ts';
import { operationRoutes } from '../../../../src/contract/operate/operationRoutes.ts';
import type { RollingPreview } from '../../../../src/contract/rolling/rollingPreview.ts';
import { obstacleMessages } from '../../../../src/ha/localResources/obstacleMessages.ts';
import { HttpFailure } from '../../../../src/http/httpFailure.ts';
import { sendDestroy } from '../../../../src/pve/pveClient.ts';
import { localZfs, nfs } from '../../../../src/simulator/world/defaultWorld/commonSpecs.ts';
import { enableWrites } from '../../../support/alarmLifecycle/contradictions.ts';
import { operate as runSteps } from '../../../support/alarmLifecycle/operate.ts';
import { perform, type Step } from '../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import { localLvm, type SiteOptions, thickLvm } from '../../../support/alarmLifecycle/siteOptions.ts';
import {
  configureCluster,
  deleteStorage,
  editRows,
  hourMs,
  minuteMs,
  operate,
  restartAggregator,
  setGuest,
  setReachable,
  wait,
} from '../../../support/alarmLifecycle/steps.ts';
import { clusterKey as cluster } from '../../../support/alarmSimulation/simulatedCluster.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { parseResponse } from '../../../support/parseResponse.ts';

const image = 'nas:iso/debian-12.11.0-amd64-netinst.iso';
const hook = 'nas:snippets/hook.sh';

const set =
  (vmid: number, key: string, value: string): Step =>
  (site) =>
    site.guest(vmid).config.set(key, value);
const remove =
  (volid: string, node = ''): Step =>
  ({ actualState: { volumes } }) =>
    volumes.free(volumes.find(node, volid) ?? assert.fail(volid));
const removeDisk =
  (vmid: number): Step =>
  ({ actualState: { volumes } }) =>
    volumes.free(volumes.listByGuest(vmid).find(({ volid }) => /-disk-0/.test(volid)) ?? assert.fail());
const addSnippet: Step = (site) => {
  const { volumes } = site.actualState;
  Object.assign(site.storage('nas'), { content: `${site.storage('nas').content},snippets` });
  volumes.put({ ...(volumes.find('', image) ?? assert.fail()), volid: hook, content: 'snippets' });
};
const insertImage = (vmid: number): Step => set(vmid, 'ide2', `${image},media=cdrom`);
const useSecondBridge = (vmid: number): Step => [
  set(vmid, 'net1', 'virtio=BC:24:11:00:00:01,bridge=vmbr1'),
  ({ actualState, nodes }) => actualState.bridgeNodes.set('vmbr1', nodes),
];
const removeSecondBridge: Step = ({ actualState }) => actualState.bridgeNodes.set('vmbr1', []);
const mapDevice =
  (fields: { nodes?: string[]; error?: string } = {}): Step =>
  ({ actualState, nodes }) =>
    actualState.deviceMappings.set('gpu', { nodes, ...fields });
const stopped = (vmid: number, startsOnBoot: boolean): Step => [
  operate(vmid, 'status/stop'),
  setGuest(vmid, { onboot: startsOnBoot }),
  set(vmid, 'onboot', startsOnBoot ? '1' : '0'),
];
const onlyAudit =
  (...privileges: string[]): Step =>
  (site) =>
    site.setPermissions([
      { path: '/', privileges: ['Sys.Audit', 'VM.Audit', 'Datastore.Audit', ...privileges] },
    ]);

describe('a guest that could not start again', function () {
  this.timeout(120_000);
  let site: Site;
  afterEach(() => site.dispose());

  async function watch(prepare: Step, options?: SiteOptions): Promise<void> {
    site = new Site(options);
    await perform(site, prepare);
    await site.start();
    await site.run(minuteMs);
  }
  async function change(step: Step): Promise<void> {
    await perform(site, step);
    await site.refresh();
    await site.run(minuteMs);
  }
  const reported = (kinds = ['guestCannotStart', 'guestDiskMissing']) =>
    site.aggregator.alarms
      .all()
      .filter((alarm) => kinds.includes(alarm.kind))
      .map(({ id, severity, guests }) => [
        id.split(' ')[2]?.split(':')[0],
        severity,
        guests.map(({ vmid }) => vmid),
      ]);
  const ask = async <Reply extends z.ZodType>(
    { path, reply }: { path: string; reply: Reply },
    body?: object,
  ) => parseResponse(reply, await site.request(body === undefined ? 'GET' : 'POST', path, body));
  const okToStop = (node = '') =>
    ask({
      ...queryRoutes.okToStop,
      path: `/fleet/clusters/${cluster}/nodes/${node}/ok-to-stop?ignoreGuests=true`,
    });
  async function check(verb: string, subject: object, options = {}) {
    await enableWrites(site);
    const steps = [{ verb, ...subject, options }];
    const { results } = await site.request<{
      results: { verdict: string; reason: string; notes?: string[] }[];
    }>('POST', '/operate/check', { cluster, steps });
    return results[0] ?? assert.fail();
  }

  const faults: Record<string, [prepare: Step, fault: Step, alarm: unknown[], reason: string | null]> = {
    'a deleted image': [
      [insertImage(101), insertImage(102)],
      remove(image),
      ['image', 'warning', [101, 102]],
      'iso_missing',
    ],
    'a deleted disk of a VM': [[], removeDisk(101), ['disk', 'critical', [101]], 'disk_missing'],
    'a deleted disk of a container': [[], removeDisk(103), ['disk', 'critical', [103]], 'disk_missing'],
    'a deleted hookscript': [
      [addSnippet, set(103, 'hookscript', hook)],
      remove(hook),
      ['script', 'warning', [103]],
      'snippet_missing',
    ],
    'a deleted cloud-init snippet': [
      [
        addSnippet,
        set(101, 'cicustom', `vendor=${hook}`),
        set(101, 'ide0', 'nas:101/vm-101-cloudinit.qcow2,media=cdrom'),
      ],
      remove(hook),
      ['script', 'warning', [101]],
      'snippet_missing',
    ],
    'a removed bridge': [useSecondBridge(101), removeSecondBridge, ['bridge', 'warning', [101]], null],
    'a removed bridge of a container that has a hookscript': [
      [addSnippet, set(103, 'hookscript', hook), useSecondBridge(103)],
      removeSecondBridge,
      ['bridge', 'warning', [103]],
      null,
    ],
    'a mapping without a device on its node': [
      [mapDevice(), set(101, 'hostpci0', 'mapping=gpu')],
      mapDevice({ nodes: [] }),
      ['mapping', 'warning', [101]],
      'mapping_unavailable',
    ],
    'a mapped device that no longer matches': [
      [mapDevice(), set(101, 'hostpci0', 'mapping=gpu')],
      mapDevice({ error: "'iommugroup' does not match" }),
      ['mapping', 'warning', [101]],
      'mapping_unavailable',
    ],
    'a storage that Proxmox omits': [
      [],
      deleteStorage('nas'),
      ['storageMissing', 'warning', [100, 101, 102, 103, 104, 105]],
      'storage_unknown',
    ],
    'a content type that is no longer allowed': [
      insertImage(101),
      (current) => Object.assign(current.storage('nas'), { content: 'images,rootdir' }),
      ['storageContent', 'warning', [101]],
      'storage_content',
    ],
    'a storage that no longer allows containers': [
      [],
      (current) => Object.assign(current.storage('nas'), { content: 'images,iso' }),
      ['storageContent', 'warning', [103]],
      'storage_content',
    ],
    'a pending change to more vCPUs than the node has': [
      [],
      [(current) => current.guest(101).pending.set('cores', '512'), operate(101, 'config', { tags: 'a' })],
      ['vcpus', 'warning', [101]],
      'too_many_vcpus',
    ],
  };
  for (const [title, [prepare, fault, alarm, reason]] of Object.entries(faults))
    it(`has one alarm for ${title}, and its reboot and shutdown say so`, async () => {
      await watch(prepare);
      assert.deepEqual(reported(), []);
      await change(fault);
      assert.deepEqual(reported(), [alarm]);
      const [vmid] = alarm[2] as number[];
      const reboot = await check('reboot', { vmid });
      assert.deepEqual([reboot.verdict, reboot.reason], [reason === null ? 'ready' : 'refused', reason]);
      const shutdown = await check('shutdown', { vmid });
      const warning = alarm[0] === 'disk' ? obstacleMessages.stopLosesData : obstacleMessages.wouldStayDown;
      assert.equal(shutdown.verdict, alarm[0] === 'disk' ? 'refused' : 'ready');
      assert.match(shutdown.notes?.[0] ?? '', messagePattern(warning, {}));
    });

  const harmless: Record<string, [prepare: Step, change: Step]> = {
    'the image of a guest that is off': [[insertImage(101), stopped(101, false)], remove(image)],
    'an image that was ejected before its deletion': [
      insertImage(101),
      [set(101, 'ide2', 'none,media=cdrom'), remove(image)],
    ],
    'an image that a pending change ejects': [
      [insertImage(101), (current) => current.guest(101).pending.set('ide2', null)],
      remove(image),
    ],
    'a detached disk': [[], set(101, 'unused0', 'nas:101/vm-101-disk-9.qcow2')],
    'a cloud-init drive, which a start creates': [
      set(101, 'ide0', 'nas:101/vm-101-cloudinit.qcow2,media=cdrom'),
      [],
    ],
    'snippets without a cloud-init drive': [
      [addSnippet, set(101, 'cicustom', `vendor=${hook}`)],
      remove(hook),
    ],
    'a disk that the token cannot list': [onlyAudit('SDN.Audit'), removeDisk(101)],
    'a hookscript that the token cannot list': [
      [addSnippet, set(101, 'hookscript', hook), onlyAudit('SDN.Audit')],
      [],
    ],
    'bridges that the token cannot see': [[useSecondBridge(101), onlyAudit()], []],
    'a mapping that the token cannot see': [
      [mapDevice(), set(101, 'hostpci0', 'mapping=gpu'), onlyAudit()],
      [],
    ],
    'a bridge that the hookscript of a VM may create': [
      [addSnippet, set(101, 'hookscript', hook), useSecondBridge(101)],
      removeSecondBridge,
    ],
    'a storage that lists no disk': [
      [100, 101, 102, 103, 104, 105].map(
        (vmid): Step =>
          ({ actualState: { volumes } }) => {
            for (const volume of volumes.listByGuest(vmid))
              if (volume.content !== 'backup') volumes.free(volume);
          },
      ),
      [],
    ],
    'the removal of an unused storage': [[], deleteStorage('local')],
  };
  for (const [title, [prepare, step]] of Object.entries(harmless))
    it(`has no alarm for ${title}`, async () => {
      await watch(prepare);
      await change(step);
      assert.deepEqual(reported(), []);
    });

  it('is reported while it is stopped, if it starts at boot', async () => {
    await watch([insertImage(101), stopped(101, true), remove(image)]);
    assert.deepEqual(reported(), [['image', 'warning', [101]]]);
  });

  it('has one alarm for the images of a storage, and one message if its disks are gone too', async () => {
    const other = 'nas:iso/windows-server-2025.iso';
    await watch([insertImage(101), set(102, 'ide2', `${other},media=cdrom`)]);
    await change([remove(image), remove(other), removeDisk(100)]);
    assert.deepEqual(reported(), [
      ['disk', 'critical', [100]],
      ['image', 'warning', [101, 102]],
    ]);
    const [disk, images] = site.aggregator.alarms.all();
    assert.ok(disk?.explains?.includes(images?.id ?? ''));
  });

  it('is reported for a removed storage although it has a hookscript', async () => {
    const local = 'local:snippets/hook.sh';
    await watch(set(101, 'hookscript', local));
    await change(deleteStorage('nas'));
    assert.deepEqual(reported(), [['storageMissing', 'warning', [100, 101, 102, 103, 104, 105]]]);
  });

  it('is not rebooted on a disabled storage if it is a container, whose hookscript runs too late', async () => {
    await watch([addSnippet, set(100, 'hookscript', hook), set(103, 'hookscript', hook)], {
      storage: 'local-zfs',
      spec: { storages: [localZfs, nfs] },
    });
    await change((current) => Object.assign(current.storage('local-zfs').configuration, { disable: 1 }));
    assert.equal((await check('reboot', { vmid: 103 })).reason, 'storage_disabled');
    assert.equal((await check('reboot', { vmid: 100 })).verdict, 'ready');
    assert.equal((await okToStop(site.nodes[0])).verdict, 'unsafe');
  });

  it('is not started without its disk if it is a container with a hookscript', async () => {
    await watch([addSnippet, set(103, 'hookscript', hook), stopped(103, true)]);
    await change(removeDisk(103));
    assert.deepEqual(reported(), [['disk', 'critical', [103]]]);
    assert.equal((await check('start', { vmid: 103 })).reason, 'disk_missing');
  });

  describe('on thick LVM', () => {
    const options = { nodes: 1, storage: 'local-lvm', spec: { storages: [{ ...thickLvm }] } } as const;
    const addCache: Step = ({ actualState: { volumes } }) => {
      for (const volume of volumes.listByGuest(101)) volume.isUnlisted = true;
    };
    const failLookups =
      (isFailing: boolean): Step =>
      () =>
        (lookups.failure = isFailing
          ? new HttpFailure('timeout', 'the node', 'The node did not respond.')
          : null);
    let lookups: { count: number; failure: HttpFailure | null };
    const observeLookups: Step = ({ endpoints }) => {
      lookups = { count: 0, failure: null };
      for (const endpoint of endpoints) {
        const get = endpoint.get.bind(endpoint);
        endpoint.get = (path, ...rest) => {
          if (!path.includes('/content/')) return get(path, ...rest);
          lookups.count += 1;
          return lookups.failure === null ? get(path, ...rest) : Promise.reject(lookups.failure);
        };
      }
    };
    const missing = [['disk', 'critical', [101]]];

    for (const privilege of ['VM.Config.Disk', 'Datastore.Allocate'])
      it(`is reported for an unlisted disk only once that is deleted, with ${privilege}`, async () => {
        await watch([addCache, onlyAudit(privilege, 'VM.PowerMgmt')], options);
        assert.deepEqual(reported(), []);
        assert.equal((await check('reboot', { vmid: 101 })).verdict, 'ready');
        await perform(site, [removeDisk(101), wait(11 * minuteMs)]);
        assert.deepEqual(reported(), missing);
        assert.equal((await check('reboot', { vmid: 101 })).reason, 'disk_missing');
      });

    it('causes no lookup while all disks are listed, and one for each listing that omits its disk', async () => {
      await watch(observeLookups, options);
      await site.run(20 * minuteMs);
      await check('reboot', { vmid: 101 });
      assert.equal(lookups.count, 0);
      await perform(site, [addCache, wait(30 * minuteMs)]);
      assert.ok(lookups.count >= 2 && lookups.count <= 3, `${lookups.count} lookups`);
    });

    it('is reported for a deleted disk although its lookup fails', async () => {
      await watch([observeLookups, failLookups(true)], options);
      await change(removeDisk(101));
      assert.deepEqual(reported(), missing);
      assert.equal((await check('reboot', { vmid: 101 })).reason, 'disk_missing');
    });

    it('is not checked while the lookup of a disk that was found fails', async () => {
      const gaps = () => site.aggregator.collector.records(cluster)?.clusters[0]?.checks?.notChecked ?? [];
      await watch([observeLookups, addCache], options);
      await perform(site, [failLookups(true), wait(11 * minuteMs)]);
      assert.deepEqual(reported(), []);
      assert.ok(gaps().some(({ check }) => check === 'start'));
      await perform(site, [removeDisk(101), failLookups(false), wait(2 * minuteMs)]);
      assert.deepEqual(reported(), missing);
    });
  });

  it('is reported for a deleted subvolume on Btrfs, whose own route still responds', async () => {
    const subvolume = 'local-lvm:103/subvol-103-disk-7.subvol';
    const btrfs = { ...localLvm, type: 'btrfs', configuration: { path: '/mnt/data' } };
    await watch(set(103, 'mp5', `${subvolume},mp=/data`), {
      storage: 'local-lvm',
      spec: { storages: [btrfs] },
    });
    await change([]);
    assert.deepEqual(reported(), [['disk', 'critical', [103]]]);
  });

  it('is reported for a local disk while HA keeps it stopped', async () => {
    await watch([], { ha: 1, storage: 'local-lvm' });
    await perform(site, [operate(100, 'status/shutdown'), wait(minuteMs)]);
    await change(removeDisk(100));
    assert.deepEqual(reported(), [['disk', 'critical', [100]]]);
  });

  it('is not rebooted after the last disk of its storage was deleted, before any alarm', async () => {
    await watch([]);
    await perform(site, [100, 101, 102, 103, 104, 105].map(removeDisk));
    assert.equal((await check('reboot', { vmid: 101 })).reason, 'disk_missing');
  });

  it('is not rebooted while the storage of its image is offline, before the resource list shows that', async () => {
    await watch(insertImage(101), { storage: 'local-zfs', spec: { storages: [localZfs, nfs] } });
    await perform(site, [
      setReachable('nas', false),
      editRows('resources', ({ type }) => (type === 'storage' ? { status: 'available' } : {})),
    ]);
    assert.equal((await check('reboot', { vmid: 101 })).reason, 'storage_unavailable');
    assert.match(
      (await check('shutdown', { vmid: 101 })).notes?.[0] ?? '',
      messagePattern(obstacleMessages.storageInactive, {}),
    );
  });

  it('is part of the alarm about an offline storage that holds only its image', async () => {
    await watch(insertImage(101), { storage: 'local-zfs', spec: { storages: [localZfs, nfs] } });
    await change(setReachable('nas', false));
    assert.deepEqual(
      [reported(), reported(['storageUnavailable']).map((alarm) => alarm.slice(1))],
      [[], [['warning', [101]]]],
    );
    await change(setReachable('nas', true));
    assert.deepEqual(reported(['guestCannotStart', 'storageUnavailable']), []);
  });

  it('keeps the alarm about its deleted image while the storage is offline', async () => {
    await watch([insertImage(101), remove(image)], {
      storage: 'local-zfs',
      spec: { storages: [localZfs, nfs] },
    });
    await change(setReachable('nas', false));
    assert.deepEqual(reported(), [['image', 'warning', [101]]]);
  });

  it('has its own alarm if the storage of its image is intentionally off', async () => {
    await watch(insertImage(101), { storage: 'local-zfs', spec: { storages: [localZfs, nfs] } });
    await change([configureCluster({ intentionallyOff: { storages: ['nas'] } }), setReachable('nas', false)]);
    assert.deepEqual(reported(['guestCannotStart', 'storageUnavailable']), [
      ['storageInactive', 'warning', [101]],
    ]);
  });

  it('is reported if it is a linked clone whose base file was deleted', async () => {
    const base = 'nas:900/base-900-disk-0.qcow2';
    const clone = `${base}/101/vm-101-disk-5.qcow2`;
    await watch([
      ({ actualState: { volumes } }) => {
        const disk = volumes.listByGuest(101).find(({ content }) => content === 'images') ?? assert.fail();
        volumes.put({ ...disk, volid: base, vmid: 900 });
        volumes.put({ ...disk, volid: clone });
      },
      set(101, 'scsi5', clone),
    ]);
    assert.deepEqual(reported(), []);
    await change(remove(base));
    assert.deepEqual(reported(), [['disk', 'critical', [101]]]);
  });

  const afterLoss: Record<string, Step> = {
    'a shutdown without Start at boot': stopped(101, false),
    'a failed start': [
      stopped(101, true),
      (current) => current.operatorApi.write('POST', `/nodes/${current.nodes[0]}/qemu/101/status/start`, {}),
    ],
  };
  for (const [title, step] of Object.entries(afterLoss))
    it(`keeps the alarm about its lost disk after ${title}, until the disk is detached`, async () => {
      await watch([], { nodes: 1, storage: 'local-lvm' });
      await change(removeDisk(101));
      await change([step, wait(2 * minuteMs)]);
      assert.equal(site.guest(101).status, 'stopped');
      assert.deepEqual(reported(), [['disk', 'critical', [101]]]);
      const actions = site.aggregator.alarms.model.alarms.all().flatMap((alarm) => alarm.actions);
      assert.ok(!actions.some(({ action }) => action.kind === 'operate' && action.operation === 'start'));
      await change((current) => current.guest(101).config.delete('scsi0'));
      assert.deepEqual(reported(), []);
    });

  it('names the backup job that would stop it and discard its deleted disk', async () => {
    await watch(({ operatorApi }) =>
      operatorApi.write('POST', '/cluster/backup', {
        id: 'cold',
        storage: 'pbs',
        schedule: '03:00',
        vmid: '101',
        mode: 'stop',
      }),
    );
    await change(removeDisk(101));
    const alarm = site.aggregator.alarms.all().find(({ kind }) => kind === 'guestDiskMissing');
    assert.match(alarm?.nextStep ?? '', /\bcold\b/);
  });

  it('is silenced together with the storage that lacks its disk', async () => {
    await watch([]);
    await change(removeDisk(101));
    await site.request('POST', `/fleet/clusters/${cluster}/silences`, {
      storage: 'nas',
      expiresAtMs: site.clock.now() + hourMs,
    });
    await site.run(5_000);
    const alarm = site.aggregator.alarms.all().find(({ kind }) => kind === 'guestDiskMissing');
    assert.ok(alarm?.acknowledgement);
  });

  it('has no alarm for a local directory that is marked as shared', async () => {
    const data = { ...localLvm, storage: 'local-lvm', type: 'dir', configuration: { path: '/mnt/data' } };
    await watch(
      editRows('resources', ({ storage }) => (storage === 'local-lvm' ? { shared: 1 } : {})),
      { storage: 'local-lvm', spec: { storages: [data] } },
    );
    await change([]);
    assert.deepEqual(reported(), []);
  });

  it('keeps its node from being stopped while the resource list cannot be read', async () => {
    await watch([]);
    await change(removeDisk(100));
    site.responseEdits.set('resources', () => {
      throw new HttpFailure('timeout', 'the node', 'The node did not respond.');
    });
    assert.equal((await okToStop(site.nodes[0])).verdict, 'unsafe');
  });

  it('is named before a reboot of its node if a lock would prevent its start', async () => {
    await watch([setGuest(100, { lock: 'snapshot-delete' }), setGuest(103, { lock: 'backup' })]);
    assert.equal((await okToStop(site.nodes[0])).verdict, 'unsafe');
  });

  it('fails its backup in stop mode if it does not come back', async () => {
    await watch([set(103, 'net1', 'name=eth1,bridge=vmbr1'), removeSecondBridge]);
    await enableWrites(site);
    const backUp = async (vmid: number) => {
      const steps = [{ verb: 'backup', vmid, options: { storage: 'pbs', mode: 'stop' } }];
      return (await runSteps(site, steps)).results[0]?.status;
    };
    assert.deepEqual([await backUp(103), await backUp(101)], ['failed', 'succeeded']);
  });

  it('is reported once a preview has found its disk missing, which may be asleep', async () => {
    const data = { ...localLvm, storage: 'local-lvm', type: 'dir', configuration: { path: '/mnt/data' } };
    await watch([], { nodes: 1, storage: 'local-lvm', spec: { storages: [data] } });
    await site.run(minuteMs);
    // An open file still uses its space, so the storage's usage shows nothing.
    await perform(site, [
      editRows('storageContent', ({ volid }) => ({
        volid: String(volid).replace('vm-101-disk-0', 'vm-101-disk-7'),
      })),
      wait(minuteMs),
    ]);
    assert.deepEqual(reported(), []);
    assert.equal((await check('reboot', { vmid: 101 })).reason, 'disk_missing');
    await site.run(minuteMs);
    assert.equal(reported()[0]?.[0], 'disk');
  });

  it('is reported if the last disk of its storage was deleted while the aggregator was off', async () => {
    await watch([]);
    await perform(site, [wait(minuteMs), [100, 101, 102, 103, 104, 105].map(removeDisk), restartAggregator]);
    await site.run(2 * minuteMs);
    assert.deepEqual(reported(), [['disk', 'critical', [100, 101, 102, 103, 104, 105]]]);
  });

  it('is not stopped by a backup or through HA without a word', async () => {
    await watch(insertImage(102), { ha: 1 });
    await change([removeDisk(100), removeDisk(101), remove(image)]);
    const backUp = (vmid: number, mode: string) => check('backup', { vmid }, { storage: 'pbs', mode });
    assert.equal((await backUp(101, 'stop')).reason, 'disk_missing');
    assert.match(
      (await backUp(102, 'stop')).notes?.[0] ?? '',
      messagePattern(obstacleMessages.wouldStayDown, {}),
    );
    assert.deepEqual((await backUp(102, 'snapshot')).notes ?? [], []);
    assert.deepEqual((await check('suspend', { vmid: 101 })).notes ?? [], []);
    for (const state of ['stopped', 'disabled'])
      assert.match(
        (await check('set_ha_state', { vmid: 100 }, { state })).notes?.[0] ?? '',
        messagePattern(obstacleMessages.stopLosesData, {}),
      );
    const payload = { vmid: 100, node: site.nodes[0], ha: { state: 'stopped' } };
    const { verdicts } = await site.request<PlanReply>('POST', '/intent/plan', {
      cluster,
      diffs: [{ op: 'update', kind: 'qemu', payload }],
    });
    assert.ok(verdicts[0]?.findings.some(({ code }) => code === 'disk_missing'));
  });

  it('keeps its node from being stopped while its configuration cannot be read', async () => {
    await watch([]);
    await change(removeDisk(100));
    site.responseEdits.set('guestConfig', () => {
      throw new HttpFailure('timeout', 'the node', 'The node did not respond.');
    });
    assert.equal((await okToStop(site.nodes[0])).verdict, 'unsafe');
  });

  it('is reported for an image with a token that only watches', async () => {
    await watch([insertImage(101), onlyAudit('SDN.Audit'), remove(image)]);
    assert.deepEqual(reported(), [['image', 'warning', [101]]]);
  });

  it('is reported for a bridge that only a pending change names', async () => {
    await watch([
      removeSecondBridge,
      (current) => current.guest(101).pending.set('net1', 'virtio,bridge=vmbr1'),
    ]);
    assert.deepEqual(reported(), [['bridge', 'warning', [101]]]);
  });

  it('is reported within a minute if an image is deleted in Proxmox', async () => {
    await watch([]);
    await perform(site, [
      insertImage(101),
      ({ operatorApi, nodes }) =>
        operatorApi[sendDestroy](`/nodes/${nodes[0]}/storage/nas/content/${encodeURIComponent(image)}`),
      wait(minuteMs),
    ]);
    assert.deepEqual(reported(), [['image', 'warning', [101]]]);
  });

  it('is part of the alarm about a disabled storage that holds only its image', async () => {
    await watch([insertImage(101)], { storage: 'local-zfs', spec: { storages: [localZfs, nfs] } });
    await change((current) => Object.assign(current.storage('nas').configuration, { disable: 1 }));
    assert.deepEqual([reported(), reported(['storageDisabled']).map((alarm) => alarm[2])], [[], [[101]]]);
  });

  it('is no longer reported once it has started with a bridge that Proxmox does not list', async () => {
    await watch([
      useSecondBridge(101),
      editRows('network', ({ iface }) => ({ iface: iface === 'vmbr1' ? 'other' : iface })),
    ]);
    assert.deepEqual(reported(), [['bridge', 'warning', [101]]]);
    await perform(site, [operate(101, 'status/stop'), operate(101, 'status/start'), wait(minuteMs)]);
    assert.deepEqual(reported(), []);
    await site.start();
    await site.run(2 * minuteMs);
    assert.deepEqual(reported(), []);
  });

  const lateFaults: Record<string, [prepare: Step, fault: Step]> = {
    'its image is deleted': [insertImage(100), remove(image)],
    'its disk is deleted': [[], removeDisk(100)],
    'an edit in Proxmox names a missing image': [remove(image), insertImage(100)],
  };
  for (const [title, [prepare, fault]] of Object.entries(lateFaults))
    it(`is predicted to stay down when its node fails, as soon as ${title}`, async () => {
      await watch(prepare, { ha: 1 });
      const predict = async () =>
        (await ask(routes.whatIf, { cluster, nodes: [site.nodes[0]] })).resources.find(
          ({ sid }) => sid === 'vm:100',
        )?.outcome;
      assert.equal(await predict(), 'recovers');
      await perform(site, [fault, wait(35_000)]);
      assert.equal(await predict(), 'fails');
    });

  it('is not shut down by a drain or a rolling update while its disk is missing', async () => {
    await watch([]);
    await change(removeDisk(103));
    await enableWrites(site);
    const [node] = site.nodes;
    const warning = messagePattern(obstacleMessages.stopLosesData, {});
    const drain = await ask({
      ...operationRoutes.drainPlan,
      path: `/operate/clusters/${cluster}/nodes/${node}/drain`,
    });
    assert.deepEqual(drain.steps.map(({ vmid, action }) => [vmid, action]).sort(), [
      [100, 'migrate'],
      [103, 'undecided'],
    ]);
    const preview = await site.request<RollingPreview>('POST', '/rolling-updates/preview', {
      cluster,
      mode: 'reboot',
      nodes: [node],
    });
    assert.deepEqual(
      preview.blockers.map(({ text }) => warning.test(text)),
      [true],
    );
    const readiness = await ask(routes.maintenanceReadiness, { cluster, node });
    assert.equal(readiness.verdict, 'blocked');
    assert.match(readiness.reasons[0] ?? '', warning);
    const reboot = await check('reboot_node', { node });
    assert.match(reboot.notes?.[0] ?? '', warning);
    assert.equal(reboot.reason, 'risk_not_accepted');
    const stop = await okToStop(node);
    assert.equal(stop.verdict, 'unsafe');
    assert.match(stop.reasons[0] ?? '', warning);
  });

  it('makes ok-to-stop unsafe even if only its image is missing', async () => {
    await watch(insertImage(100));
    assert.equal((await okToStop(site.nodes[0])).verdict, 'safe');
    await perform(site, remove(image));
    const { verdict, reasons } = await okToStop(site.nodes[0]);
    assert.deepEqual([verdict, reasons.length], ['unsafe', 1]);
  });

  it('is not read again and again while a migration has left it locked', async () => {
    await watch(insertImage(101));
    await change(remove(image));
    await change(setGuest(101, { lock: 'migrate' }));
    site.requests.length = 0;
    await site.run(5 * minuteMs);
    assert.ok(site.requests.filter((path) => path.endsWith('/101/config')).length <= 1);
    assert.deepEqual(reported(), [['image', 'warning', [101]]]);
  });

  it('costs one listing for all guests of a storage, and lets a local data disk sleep', async () => {
    const data = { ...localLvm, storage: 'local-lvm', type: 'dir', configuration: { path: '/mnt/data' } };
    await watch([], { nodes: 1, storage: 'local-lvm', spec: { storages: [data] } });
    const listings = () => site.requests.filter((path) => path.endsWith('/local-lvm/content'));
    await site.run(2 * minuteMs);
    assert.equal(listings().length, 2);
    await site.run(hourMs / 2);
    assert.equal(listings().length, 2);
  });
});
