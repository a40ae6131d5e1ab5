import assert from 'node:assert/strict';
import { selectForChannel } from '../../../src/aggregator/alarms/notifications/noticeKinds.ts';
import { testRestoreMessages } from '../../../src/aggregator/changes/checks/restore/testRestoreMessages.ts';
import { exportDocument } from '../../../src/aggregator/changes/workflows/documents/exportDocument.ts';
import { listNotices } from '../../../src/aggregator/changes/workflows/notices/listNotices.ts';
import { exitCodes } from '../../../src/cli/exitCodes.ts';
import { runOperatorCommandLine } from '../../../src/cli/operator/operatorCommands.ts';
import type { RunItem } from '../../../src/contract/intent/run.ts';
import { fleetSnapshotSchema } from '../../../src/contract/model/fleet.ts';
import { isTestCopy, testCopyTag } from '../../../src/contract/model/guests/testCopy.ts';
import { removeGuest } from '../../../src/simulator/world/guestLifecycle.ts';
import type { SimCluster } from '../../../src/simulator/world/model.ts';
import { openFlows } from '../../support/flows/flowHarness.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { putBackup, putGuest } from '../../support/putGuest.ts';
import { runCommand } from '../../support/runCommand.ts';
import { eventually } from '../harness.ts';
import {
  enableWrites,
  type IntentService,
  type Person,
  people,
  startIntentService,
} from '../intentHarness.ts';
import { runRequest, worldOf } from '../operations/proxmoxCallCases.ts';

const node = 'pve1';

describe('the copies of a test restore', () => {
  let service: IntentService;
  let world: SimCluster;
  let backups: string[];
  beforeEach(async () => {
    service = await startIntentService({ pollIntervalMs: 500 });
    world = worldOf(service, 'lab');
    putGuest(world, { vmid: 600, node });
    putGuest(world, { vmid: 601, node, type: 'lxc' });
    backups = [putBackup(world, 600), putBackup(world, 601)];
    await enableWrites(service);
  });
  afterEach(() => service.stop());

  const services = () => service.opened[0]?.writeServices ?? assert.fail();
  const guestOf = (vmid: number) => world.guests.get(vmid) ?? assert.fail();
  const run = async (steps: Parameters<typeof runRequest>[1], person: Person = 'mira') => {
    const { route, body, results } = runRequest(service, steps);
    await service.request(person, 'POST', route, body);
    return (await eventually(results, (found) => found !== null)) as RunItem[];
  };
  /** Creates copies with the VMIDs from 700 on, and returns the IDs of their requests. */
  const test = async (count: number, person?: Person) => {
    const steps = Array.from({ length: count }, (_, index) => ({
      operation: 'test_restore' as const,
      vmid: 700 + index,
      node,
      options: { backup: backups[index % 2] },
    }));
    return (await run(steps, person)).map(({ deletion_request_id: id }) => id);
  };
  const cli = async (person: Person, line: string) =>
    (
      await runCommand(
        line.split(' '),
        { PROXBOX_URL: service.urls[0] ?? '', PROXBOX_API_KEY: people[person] },
        runOperatorCommandLine,
      )
    ).code;
  const noticeKinds = async (aheadMs = 0) =>
    selectForChannel(await listNotices(services().store, Date.now() + aheadMs), {
      type: 'webhook',
      clusters: null,
    }).map(({ kind }) => kind);
  const remaining = () => [600, 601, 700, 701, 702].filter((vmid) => world.guests.has(vmid));

  it('cause one notice, and are deleted together, but only by a second person', async () => {
    const [id] = await test(2);
    assert.deepEqual(await noticeKinds(), ['approvalWaiting']);
    assert.equal(await cli('mira', `delete-test-copies ${id} --confirm 2`), exitCodes.failed);
    assert.equal(await cli('tom', `delete-test-copies ${id} --confirm 3`), exitCodes.failed);
    assert.deepEqual(remaining(), [600, 601, 700, 701]);
    assert.equal(await cli('tom', `delete-test-copies ${id} --confirm 2`), exitCodes.ok);
    assert.deepEqual([remaining(), await noticeKinds()], [[600, 601], []]);
  });

  it('are deleted after one confirmation in the editor, except one that was changed', async () => {
    const [requestId] = await test(3, 'tom');
    guestOf(702).config.set('description', 'Keep this one');
    const flows = await openFlows(service, 'aggregator');
    try {
      await flows.run(
        'deletion.approve',
        { connectionId: 'main', requestId },
        ({ choices }) => choices[0] ?? null,
        '2',
      );
    } finally {
      flows.dispose();
    }
    assert.deepEqual(remaining(), [600, 601, 702]);
  });

  it('are not exported, and lose their request when they are deleted in Proxmox', async () => {
    await test(2);
    const { store } = services();
    const { intent } = service.opened[0]?.changes ?? assert.fail();
    const document = await exportDocument(intent.resolveCluster({ cluster: 'lab' }).api, 'lab', {});
    assert.deepEqual(document.match(/vmid: [67]0\d/g), ['vmid: 600', 'vmid: 601']);
    removeGuest(world, guestOf(700));
    world.revision += 1;
    await intent.cleanup.runOnce();
    await intent.cleanup.waitUntilSettled();
    assert.deepEqual(
      (await store.approvalRequests.listOpenTestCopies()).map(({ vmid }) => vmid),
      [701],
    );
  });

  it('are monitored once they are connected, and so are their clones and other guests with the tag', async () => {
    await test(3);
    guestOf(700).config.set('net0', 'virtio=02:00:00:00:00:07,bridge=vmbr0');
    putGuest(world, { vmid: 650, node, tags: [testCopyTag], status: 'stopped' });
    await run([
      { operation: 'start', vmid: 700 },
      { operation: 'clone', vmid: 702, options: { name: 'clone' } },
    ]);
    await eventually(
      async () => {
        const { guests } = parseResponse(
          fleetSnapshotSchema,
          (await service.request('mira', 'GET', '/fleet')).body,
        );
        return guests.filter(({ tags }) => tags.includes(testCopyTag));
      },
      (tagged) =>
        tagged.length === 5 &&
        tagged
          .filter(isTestCopy)
          .map(({ vmid }) => vmid)
          .sort()
          .join() === '701,702',
    );
  });

  it('are stopped when write access returns, with a warning until then', async () => {
    service.simulator.world.cluster('lab').writes.event(({ template }) => {
      if (template.endsWith('/status/start')) Object.assign(guestOf(700), { isAgentStopped: true });
    });
    const ended = run([{ operation: 'test_restore', vmid: 700, node, options: { backup: backups[0] } }]);
    await eventually(
      async () => service.guest(700)?.status,
      (status) => status === 'running',
    );
    await service.request('mira', 'PATCH', '/intent/settings', {
      endpoints: [{ cluster: 'lab', allow_writes: false }],
    });
    Object.assign(guestOf(700), { isAgentStopped: false });
    await eventually(
      () => noticeKinds(120_000),
      (kinds) => kinds.includes('testCopyRunning'),
    );
    await eventually(
      () => services().store.runs.listUnfinishedSteps(['test_restore']),
      ([step]) => messagePattern(testRestoreMessages.waitingToStop).test(step?.message ?? ''),
    );
    await enableWrites(service);
    await ended;
    assert.deepEqual([guestOf(700).status, await noticeKinds(120_000)], ['stopped', ['approvalWaiting']]);
  });
});
