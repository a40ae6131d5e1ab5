import assert from 'node:assert/strict';
import { attentionRoutes } from '../../../../src/contract/alarms/attentionRoutes.ts';
import { queryRoutes } from '../../../../src/contract/fleet/queryRoutes.ts';
import { perform } from '../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import {
  command,
  crash,
  minuteMs,
  operate,
  powerOff,
  restartAggregator,
  setGuest,
  wait,
} from '../../../support/alarmLifecycle/steps.ts';

describe('the alarms of a connection for only my guests', () => {
  let site: Site;
  beforeEach(async () => {
    site = new Site({ ha: 2 });
    site.setPermissions([
      ...[101, 103, 105].map((vmid) => ({ path: `/vms/${vmid}`, privileges: ['VM.Audit'] })),
      { path: '/vms/104', privileges: ['VM.Audit', 'VM.GuestAgent.Audit'] },
    ]);
    for (const cluster of site.config.clusters) cluster.onlyMyGuests = true;
    await site.start();
    await site.run(30_000);
  });
  afterEach(() => site.dispose());

  const sent = () => site.sent.map(({ incident, change }) => `${incident.alarm.kind} ${change}`);
  const setResource = (change: object) =>
    command((world, nowMs) => world.setHaResource('vm:101', change, nowMs));
  const assertState = async (vmid: number, state: string) =>
    assert.partialDeepStrictEqual(await site.request('GET', queryRoutes.guestStates.path), {
      guests: [{ vmid, state }],
    });

  for (const [title, kind, fault, recovery] of [
    [
      'a full container',
      'guestDiskFull',
      setGuest(103, { filesystemRatio: 0.99 }),
      setGuest(103, { filesystemRatio: 0.2 }),
    ],
    [
      'a full VM',
      'guestDiskFull',
      setGuest(104, { filesystemRatio: 0.99 }),
      setGuest(104, { filesystemRatio: 0.2 }),
    ],
    ['a hung VM', 'guestUnresponsive', setGuest(104, { isHung: true }), setGuest(104, { isHung: false })],
    [
      'an HA error',
      'resourceError',
      [crash(101), setResource({ crmState: 'error' })],
      setResource({ state: 'disabled' }),
    ],
  ] as const)
    it(`reports ${title} once, and its recovery`, async () => {
      const changes = () => sent().filter((text) => text.startsWith(kind));
      await perform(site, [fault, wait(16 * minuteMs), restartAggregator, wait(minuteMs)]);
      assert.deepEqual(changes(), [`${kind} started`]);
      await perform(site, [recovery, wait(16 * minuteMs)]);
      assert.deepEqual(changes(), [`${kind} started`, `${kind} resolved`]);
    });

  it('counts a guest in the HA error state as down only once it has stopped', async () => {
    await perform(site, [setResource({ crmState: 'error' }), wait(minuteMs)]);
    assert.deepEqual(sent(), ['resourceError started']);
    await assertState(101, 'running');
    await perform(site, [crash(101), wait(minuteMs)]);
    await assertState(101, 'down');
  });

  it('raises nothing for the hidden tasks of others, and lists a lock as not checked', async () => {
    await perform(site, [
      operate(101, 'status/stop'),
      wait(minuteMs),
      operate(101, 'status/start'),
      setGuest(105, { lock: 'backup' }),
      wait(10 * minuteMs),
    ]);
    assert.deepEqual(sent(), []);
    const { notChecked } = await site.request<{ notChecked: unknown }>('GET', attentionRoutes.attention.path);
    assert.match(JSON.stringify(notChecked), /VM 105/);
  });

  it('is not OK while the node of a guest is offline, and then names the node', async () => {
    await perform(site, [powerOff(2), wait(40_000)]);
    assert.partialDeepStrictEqual(await site.request('GET', queryRoutes.summary.path), {
      clusters: [{ health: 'unknown' }],
    });
    await site.run(3 * minuteMs);
    assert.match(site.sent[0]?.incident.alarm.nextStep ?? '', /sim-n03/);
  });
});
