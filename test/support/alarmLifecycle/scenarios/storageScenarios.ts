import type { storageKinds } from '../../../../src/domain/alarms/kinds/storageKinds.ts';
import type { DiskFaults } from '../../../../src/simulator/world/model.ts';
import { putDisk } from '../../putGuest.ts';
import { attentionProbe } from '../probes.ts';
import { reasons } from '../reasons.ts';
import type { Scenario, ScenariosOf, Step } from '../scenario.ts';
import {
  configureCluster,
  crash,
  deleteStorage,
  editRows,
  fill,
  powerOff,
  rename,
  retireNode,
  setGuest,
  setNode,
  setReachable,
  wait,
} from '../steps.ts';

const setDisks = (diskFaults: DiskFaults): Step => setNode(2, { diskFaults });
const setDisabled =
  (name: string, isDisabled: boolean): Step =>
  (site) => {
    site.storage(name).configuration.disable = Number(isDisabled);
  };

/** Adds a directory storage to the second node, on a disk of its own or on the system disk. */
/** Adds a directory for backups to the third node. */
export const addDirectory =
  (name: string, isOnSystemDisk: boolean): Step =>
  (site) => {
    const node = site.node(2);
    const directory = {
      storage: name,
      type: 'dir',
      content: 'backup',
      shared: false,
      nodes: [node.name],
      totalBytes: isOnSystemDisk ? node.rootBytes : 2_000 * 1024 ** 3,
      usedBytes: new Map([[node.name, node.usedRootBytes]]),
      configuration: { path: `/mnt/${name}` },
    };
    site.actualState.storages.push(directory);
    site.actualState.volumes.addStorage(directory);
  };
/** Mounts that directory, or lets it fall back to the system disk. */
export const setMounted =
  (name: string, isMounted: boolean): Step =>
  (site) => {
    const { name: node, rootBytes, usedRootBytes: used } = site.node(2);
    const storage = site.storage(name);
    storage.totalBytesByNode = new Map(isMounted ? [] : [[node, rootBytes]]);
    if (!isMounted)
      storage.formerMount = { node, untilMs: site.clock.now(), total: storage.totalBytes, used };
  };

/** Gives VM 102 a detached disk that occupies half of a storage. */
const detachLargeDisk =
  (name: string): Step =>
  (site) => {
    putDisk(site.actualState, 102, name, { key: 'unused0', nowMs: site.clock.now() }).allocatedBytes =
      site.storage(name).totalBytes / 2;
  };

/** The simulator derives the history from the current usage, whereas a real one lags by hours. */
const freezeHistory: Step = async (site) => {
  const frozen = await site.operatorApi.get('/nodes/sim-n01/storage/ceph-vm/rrddata?timeframe=month&cf=MAX');
  site.responseEdits.set('storageLoad', (rows, path) => (path.includes('ceph-vm') ? frozen : rows));
};

const nodeFailure = { 'its node fails': powerOff(2) };
const aboutDisks = { site: { storage: 'local-zfs' }, recovery: setDisks({}), removal: retireNode } as const;
const poolName = 'A pool that holds guests cannot be renamed.';

/** The kernel numbers the disks in another order after a reboot. */
const renumberDisks = editRows('disks', ({ devpath }) => ({
  devpath: String(devpath).replace(/nvme(\d)/, (_name, digit) => `nvme${Number(digit) ^ 1}`),
}));
const losePool: Step = (site) =>
  site.responseEdits.set('zfsPools', (rows, path) => (path.includes('sim-n03') ? [] : rows));

/** The scenarios of storages, pools, disks and forecasts. */
export const storageScenarios: ScenariosOf<typeof storageKinds> & { readonly storageFilling: Scenario } = {
  zfsPoolUnhealthy: {
    ...aboutDisks,
    harmless: setDisks({ spareState: 'AVAIL' }),
    fault: setDisks({ poolHealth: 'DEGRADED' }),
    evidence: ['zfsPools', 'zfsPool'],
    move: poolName,
    worse: {
      'the pool is suspended': setDisks({ poolHealth: 'SUSPENDED' }),
      'the pool no longer imports': losePool,
      ...nodeFailure,
    },
  },
  zfsErrors: {
    ...aboutDisks,
    harmless: setDisks({ checksumErrors: 0, spareState: 'AVAIL' }),
    fault: setDisks({ checksumErrors: 3 }),
    evidence: ['zfsPools', 'zfsPool'],
    move: poolName,
    worse: {
      'data is corrupt': setDisks({ dataErrors: 2 }),
      'the disk fails': setDisks({ poolHealth: 'DEGRADED' }),
      'the pool no longer imports': losePool,
    },
  },
  diskFailing: {
    ...aboutDisks,
    harmless: setDisks({ pendingSectors: 1 }),
    fault: setDisks({ smartHealth: 'FAILED!' }),
    evidence: ['disks'],
    move: renumberDisks,
    worse: { 'the disk stops responding': setDisks({ smartHealth: 'UNKNOWN' }), ...nodeFailure },
  },
  diskWornOut: {
    ...aboutDisks,
    harmless: setDisks({ remainingLifePercent: 11 }),
    fault: setDisks({ remainingLifePercent: 5 }),
    evidence: ['disks'],
    move: renumberDisks,
    worse: {
      'the disk fails': setDisks({ remainingLifePercent: -4, smartHealth: 'FAILED!' }),
      ...nodeFailure,
    },
  },
  thinMetadataFull: {
    ...aboutDisks,
    site: { storage: 'local-lvm' },
    harmless: setDisks({ metadataRatio: 0.8 }),
    fault: setDisks({ metadataRatio: 0.92 }),
    evidence: ['thinPools'],
    move: reasons.storageName,
    worse: {
      'it fills up': setDisks({ metadataRatio: 1 }),
      'the pool fails and reports no usage': [setDisks({ metadataRatio: 0 }), fill('local-lvm', 0)],
      ...nodeFailure,
    },
  },
  systemDiskFull: {
    ...aboutDisks,
    harmless: setDisks({ systemDiskRatio: 0.89 }),
    fault: setDisks({ systemDiskRatio: 0.92 }),
    evidence: ['resources'],
    move: reasons.nodeName,
    worse: { 'it fills up': setDisks({ systemDiskRatio: 1 }), ...nodeFailure },
  },
  storageFull: {
    site: { storage: 'local-lvm' },
    harmless: fill('local-lvm', 0.8),
    fault: fill('local-lvm', 0.92),
    remedy: { fault: [detachLargeDisk('local-lvm'), fill('local-lvm', 0.92)] },
    evidence: ['resources'],
    move: reasons.storageName,
    worse: {
      'it fills up': fill('local-lvm', 1),
      'the pool fails and reports no usage': [setDisks({ metadataRatio: 0 }), fill('local-lvm', 0)],
      'it goes offline': setReachable('local-lvm', false),
    },
    recovery: fill('local-lvm', 0.5),
    removal: deleteStorage('local-lvm'),
  },
  storageUnavailable: {
    site: { ha: 1 },
    harmless: [
      configureCluster({ intentionallyOff: { storages: ['pbs'] } }),
      wait(5_000),
      setReachable('pbs', false),
    ],
    fault: setReachable('nas', false),
    evidence: ['resources'],
    move: reasons.storageName,
    worse: { 'it is disabled under its guests': setDisabled('nas', true), 'a node fails': powerOff(2) },
    recovery: setReachable('nas', true),
    removal: deleteStorage('nas'),
  },
  storageUnused: {
    site: { nodes: 1 },
    prepare: [(site) => Object.assign(site.storage('local'), { content: 'images' }), crash(101)],
    harmless: wait(5_000),
    fault: setReachable('local', false),
    evidence: ['resources'],
    move: reasons.storageName,
    worse: 'A storage that is unavailable cannot receive a disk.',
    recovery: setReachable('local', true),
    removal: deleteStorage('local'),
  },
  storageDisabled: {
    site: { ha: 1 },
    harmless: setDisabled('local', true),
    fault: setDisabled('nas', true),
    evidence: ['storages'],
    move: rename(101),
    worse: { 'a guest is halted': setGuest(101, { status: 'io-error' }), 'a node fails': powerOff(2) },
    recovery: setDisabled('nas', false),
    removal: deleteStorage('nas'),
  },
  storageNotMounted: {
    prepare: addDirectory('vault', false),
    harmless: addDirectory('dumps', true),
    fault: setMounted('vault', false),
    evidence: ['resources'],
    move: reasons.storageName,
    worse: { 'it goes offline': setReachable('vault', false), 'its node fails': powerOff(2) },
    recovery: setMounted('vault', true),
    removal: deleteStorage('vault'),
  },
  // The simulator's history of a Ceph storage grows by 1.4% of its usage each day.
  storageFilling: {
    site: { storage: 'ceph-vm', release: '8.4' },
    probe: attentionProbe,
    silent: reasons.attention,
    prepare: fill('ceph-vm', 0.3),
    harmless: fill('ceph-vm', 0.6),
    fault: fill('ceph-vm', 0.8),
    remedy: { fault: [detachLargeDisk('ceph-vm'), fill('ceph-vm', 0.8)], before: freezeHistory },
    evidence: ['storageLoad'],
    move: reasons.storageName,
    worse: { 'it fills up': fill('ceph-vm', 1), 'it goes offline': setReachable('ceph-vm', false) },
    recovery: fill('ceph-vm', 0.3),
    removal: deleteStorage('ceph-vm'),
  },
};
