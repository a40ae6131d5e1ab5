import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { evaluateGuest } from '../../../../../src/aggregator/collect/backups/backupRecord.ts';
import { ClusterInputs } from '../../../../../src/aggregator/collect/backups/clusterInputs.ts';
import type { FleetBackups } from '../../../../../src/contract/model/storage/backupCoverage.ts';
import { createRandom, type Random } from '../../../../../src/simulator/world/random.ts';
import {
  addBackupServers,
  pullWithout,
  setMain,
} from '../../../../support/alarmLifecycle/backupServerSteps.ts';
import { perform, type Step } from '../../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../../support/alarmLifecycle/site.ts';
import * as steps from '../../../../support/alarmLifecycle/steps.ts';
import { clusterKey } from '../../../../support/alarmSimulation/simulatedCluster.ts';
import { selectedSeeds } from '../../../../support/hardwareLoss/loseHardware.ts';

const { minuteMs, wait, restartAggregator } = steps;

function randomChange(site: Site, random: Random): Step {
  const { vmid, config } = random.pick(site.guests);
  const isHealthy = random.next() < 0.6;
  const onServers = [setMain({ fault: isHealthy ? 'none' : 'down' }), pullWithout(`vm/${vmid}`)];
  return random.pick<Step>([
    steps.runBackups(),
    steps.runBackups({ errors: new Map([[vmid, 'broken pipe']]) }),
    steps.deleteBackups(vmid, random.between(0, 1)),
    config.has('scsi0') ? steps.setDiskBackup(vmid, 'scsi0', isHealthy) : [],
    steps.rename(vmid),
    steps.endTask(vmid, 'qmcreate', 'OK'),
    () => site.actualState.store.guestNodes.set(vmid, random.pick(site.nodes)),
    site.guests.length > 3 ? steps.destroy(vmid) : [],
    steps.setBackupJob({ excludedVmids: isHealthy ? [] : [vmid] }),
    steps.setReachable('pbs', isHealthy),
    steps.setApiFault({ kind: isHealthy ? 'none' : 'down' }),
    isHealthy ? steps.powerOn(2) : steps.powerOff(2),
    steps.configure({ thresholds: { backupAgeHours: random.pick([1, 48]) } }),
    () => site.responseEdits.set('savedConfig', (data) => (isHealthy ? data : '')),
    () => site.clock.sleep(random.pick([4, 14, 59, 1_500]) * minuteMs),
    () => site.refresh(),
    () => site.request('GET', '/fleet/backups'),
    restartAggregator,
    ...(site.backupServers.length > 0 ? onServers : []),
  ]);
}

describe("the guests' backup records", () => {
  let site: Site;
  beforeEach(() => {
    site = new Site({ guests: 6 });
  });
  afterEach(() => site.dispose());
  const tracker = () => site.aggregator.collector.backups(clusterKey) ?? assert.fail('no tracker');
  const report = () => site.request<FleetBackups>('GET', '/fleet/backups');
  const settle = () => perform(site, [restartAggregator, wait(minuteMs), report, wait(2 * minuteMs)]);
  const savedVmids = async () => [
    ...(await site.store.backupInventories.loadGuests(clusterKey, 'record')).keys(),
  ];

  const assertFresh = async () => {
    await site.clock.advance(0);
    const { reader, records } = tracker();
    const { guests } = await records.update();
    const inputs = new ClusterInputs(reader);
    assert.deepEqual(
      guests.map(({ guest, record }) => [guest.vmid, record]),
      reader.records.guests.map((guest) => [guest.vmid, evaluateGuest(inputs.of(guest))]),
    );
  };

  for (const seed of selectedSeeds(6))
    it(`equal a fresh evaluation after each of the changes of seed ${seed}`, async () => {
      const random = createRandom(seed);
      await perform(site, [seed % 2 === 0 ? addBackupServers : [], restartAggregator]);
      for (let count = 0; count < 40; count++) {
        await perform(site, [randomChange(site, random), assertFresh]);
        for (let jumps = random.between(0, 8); jumps > 0; jumps--)
          await perform(site, [wait(5_000), assertFresh]);
      }
    });

  for (const [source, setup] of [
    ['storage', []],
    ['backup server', addBackupServers],
  ] as const)
    it(`become unknown as soon as the list of a ${source} has expired`, async () => {
      await perform(site, [setup, settle]);
      const { reader, records } = tracker();
      const now = mock.method(site.clock, 'now');
      for (let minutes = 0; minutes < 65; minutes++) {
        const nextMs = site.clock.now() + minuteMs;
        now.mock.mockImplementation(() => nextMs);
        await assertFresh();
      }
      now.mock.restore();
      assert.ok(reader.records.guests.every(({ vmid }) => records.get(vmid)?.backup.state === 'unknown'));
    });

  it('are neither evaluated, loaded nor written while the same data is read again', async () => {
    await settle();
    const { evaluationCount } = tracker().records;
    const loads = mock.method(site.store.backupInventories, 'loadGuests');
    const writes = mock.method(site.store.backupInventories, 'saveGuests');
    await perform(site, [() => site.refresh(), wait(11 * minuteMs), report]);
    assert.deepEqual(
      [tracker().records.evaluationCount, loads.mock.callCount(), writes.mock.callCount()],
      [evaluationCount, 0, 0],
    );
  });

  it('are evaluated and written only for the guest that has changed', async () => {
    await settle();
    const { evaluationCount } = tracker().records;
    const writes = mock.method(site.store.backupInventories, 'saveGuests');
    await perform(site, [steps.deleteBackups(101), () => site.refresh(), wait(2 * minuteMs)]);
    assert.equal(tracker().records.evaluationCount, evaluationCount + 1);
    assert.deepEqual(
      writes.mock.calls.flatMap((call) => [...call.arguments[2].keys()]),
      [101],
    );
  });

  it('are written after a failure of the store has ended', async () => {
    await settle();
    const writes = mock.method(site.store.backupInventories, 'saveGuests', () =>
      Promise.reject(new Error('disk full')),
    );
    await perform(site, [steps.destroy(101), wait(3 * minuteMs)]);
    assert.ok((await savedVmids()).includes(101));
    writes.mock.restore();
    await site.run(2 * minuteMs);
    assert.deepEqual(
      await savedVmids(),
      site.guests.map(({ vmid }) => vmid),
    );
  });

  it('outlast the damaged row of another guest', async () => {
    await settle();
    await site.store.backupInventories.saveGuests(clusterKey, 'record', new Map([[101, {}]]));
    await perform(site, [steps.setApiFault({ kind: 'down' }), restartAggregator, wait(minuteMs)]);
    assert.equal((await report()).guests.length, 5);
  });
});
