import assert from 'node:assert/strict';
import { collectMessages } from '../../../../src/aggregator/collect/collectMessages.ts';
import { readGuestDetail } from '../../../../src/aggregator/collect/guestDetail.ts';
import { clusterRecordMessages } from '../../../../src/aggregator/collect/model/clusterRecordMessages.ts';
import { CollectedCluster, failure, rowsOf } from './harness.ts';

const task = (node: string, startSeconds: number, change: object = {}) => ({
  upid: `UPID:${node}:0:0:${startSeconds.toString(16)}:qmstart:100:root@pam:`,
  node,
  type: 'qmstart',
  user: 'root@pam',
  starttime: startSeconds,
  endtime: startSeconds + 1,
  status: 'OK',
  ...change,
});

/** Reads a guest on n1 in a three-node cluster. `answers` holds the responses for paths under `/nodes`. */
async function guestOn(answers: Readonly<Record<string, unknown>>, offline: readonly string[] = []) {
  const cluster = new CollectedCluster();
  const { proxmox, collector, clock } = cluster;
  for (const row of rowsOf(proxmox.lists['/cluster/status']))
    if (offline.includes(String(row.name))) row.online = 0;
  await cluster.round();
  for (const node of ['n1', 'n2', 'n3'])
    Object.assign(proxmox.lists, { [`/nodes/${node}/tasks?vmid=100&source=all&limit=25`]: [] });
  Object.assign(proxmox.lists, answers);
  proxmox.calls.length = 0;
  return { cluster, calls: proxmox.calls, detail: await readGuestDetail(collector, 100, 'hour', clock) };
}

const tasksOf = (node: string): string => `/nodes/${node}/tasks?vmid=100&source=all&limit=25`;

describe('guest details', () => {
  it('include tasks from all nodes, newest first, without a result for a running task', async () => {
    const { detail } = await guestOn({
      [tasksOf('n1')]: [task('n1', 300, { endtime: undefined, status: 'RUNNING', type: 'qmigrate' })],
      [tasksOf('n2')]: [task('n2', 100), task('n2', 200)],
    });
    assert.deepEqual(
      detail.tasks.map(({ node, startSeconds, endSeconds, status }) => [
        node,
        startSeconds,
        endSeconds,
        status,
      ]),
      [
        ['n1', 300, null, null],
        ['n2', 200, 201, 'OK'],
        ['n2', 100, 101, 'OK'],
      ],
    );
    assert.equal(detail.tasksError, null);
  });

  it('skip an offline node and name it in the errors', async () => {
    const { detail, calls } = await guestOn({ [tasksOf('n2')]: [task('n2', 100)] }, ['n1']);
    assert.deepEqual(calls.sort(), [tasksOf('n2'), tasksOf('n3')]);
    for (const error of [detail.configError, detail.statusError, detail.loadError, detail.tasksError])
      assert.deepEqual(
        [error?.code, error?.message],
        ['nodeUnreachable', collectMessages.nodeOffline({ node: 'n1' })],
      );
    assert.equal(detail.tasks.length, 1);
  });

  const nodeLoad = '/nodes/n1/rrddata?timeframe=hour&cf=AVERAGE';

  it("convert pressure from percent, and take the node's I/O delay from its last full minute", async () => {
    const { detail } = await guestOn({
      // Proxmox sends the pressure of a VM as a number, and that of a container as text or null.
      '/nodes/n1/qemu/100/status/current': {
        pressurecpusome: 25,
        pressureiosome: '50.00',
        pressurememorysome: null,
      },
      '/nodes/n1/status': { cpu: 0, wait: 0 },
      [nodeLoad]: [{ time: 60, iowait: 0.1 }, { time: 120, iowait: 0.3, swapused: 512 }, { time: 180 }],
    });
    assert.deepEqual(detail.contention, {
      cpuPressure: 0.25,
      ioPressure: 0.5,
      memoryPressure: null,
      nodeIoDelay: 0.3,
      nodeSwapBytes: 512,
      isNodeBackingUp: null,
    });
  });

  it('have no I/O delay for a node whose statistics have stopped', async () => {
    const { detail } = await guestOn({
      [nodeLoad]: [{ time: 60, iowait: 0 }, { time: 120 }, { time: 180 }, { time: 240 }],
    });
    assert.equal(detail.contention?.nodeIoDelay, null);
  });

  it('have their load in order, without a gap, where the archives of Proxmox VE 8 and 9 overlap', async () => {
    const times = [1_797_595_200, 1_797_638_400, 1_797_645_600, 1_797_647_400];
    const points = times.map((time) => ({ time, cpu: 0.5 }));
    const { detail } = await guestOn({
      '/nodes/n1/qemu/100/rrddata?timeframe=hour&cf=AVERAGE': [
        ...points.slice(0, 2),
        { time: 1_797_681_600 },
        ...points.slice(2),
      ],
    });
    assert.deepEqual(
      detail.load.map(({ timeSeconds }) => timeSeconds),
      times,
    );
  });

  it('include the current and the pending settings', async () => {
    const { detail } = await guestOn({
      '/nodes/n1/qemu/100/pending': [
        { key: 'memory', value: '64', pending: '48' },
        { key: 'cores', value: 2 },
        { key: 'net1', value: 'virtio=BC:24:11:00:00:01,bridge=vmbr0', delete: 1 },
        { key: 'cipassword', value: '**********', pending: '**********x' },
        { key: 'digest', value: 'c6cf00a1' },
      ],
    });
    assert.deepEqual(detail.config, {
      memory: '64',
      cores: '2',
      net1: 'virtio=BC:24:11:00:00:01,bridge=vmbr0',
    });
    assert.deepEqual(detail.pending, [
      { key: 'memory', currentValue: '64', next: '48' },
      { key: 'net1', currentValue: 'virtio=BC:24:11:00:00:01,bridge=vmbr0', next: null },
      {
        key: 'cipassword',
        currentValue: clusterRecordMessages.hiddenValue(),
        next: clusterRecordMessages.hiddenValue(),
      },
    ]);
  });

  for (const error of [
    failure('timeout', 'no answer within 5 s'),
    failure('nodeUnreachable', 'No route to host', 595),
  ]) {
    it(`name an unresponsive node (${error.code}) without failing the address`, async () => {
      const { detail, cluster } = await guestOn({ '/nodes/n1/qemu/100/pending': error });
      assert.deepEqual(
        [detail.configError?.code, detail.configError?.message],
        ['nodeUnreachable', collectMessages.nodeNotResponding({ node: 'n1', reason: error.message })],
      );
      assert.equal(cluster.collector.reader.endpoints.describe()[0]?.state, 'responding');
    });
  }
});
