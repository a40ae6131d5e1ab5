import assert from 'node:assert/strict';
import { perform } from '../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import { minuteMs, setGuest, wait } from '../../../support/alarmLifecycle/steps.ts';
import { clusterKey } from '../../../support/alarmSimulation/simulatedCluster.ts';

const marks = `/fleet/clusters/${clusterKey}/intentionally-off`;

describe('an ignored mount point', () => {
  let site: Site;
  before(async () => {
    site = new Site({});
    await site.start();
    await perform(site, [setGuest(101, { filesystemRatio: 0.95 }), wait(20 * minuteMs)]);
  });
  after(() => site.dispose());

  async function countAlarmsAfter(path: string, name: string): Promise<number> {
    await site.request('POST', path, { type: 'mount', name });
    await site.run(minuteMs);
    return site.aggregator.alarms.all().filter(({ kind }) => kind === 'guestDiskFull').length;
  }

  it('ends only the alarm of its own file system, until the mark is removed', async () => {
    assert.equal(await countAlarmsAfter(marks, '101:/srv'), 1);
    assert.equal(await countAlarmsAfter(marks, '102:/'), 1);
    assert.equal(await countAlarmsAfter(marks, '101:/'), 0);
    assert.equal(await countAlarmsAfter(`${marks}/end`, '101:/'), 1);
  });

  it('needs a VMID and a path, which the name of a node must not have', async () => {
    for (const body of [
      { type: 'mount', name: '/srv' },
      { type: 'mount', name: '101:' },
      { type: 'node', name: '101:/' },
    ])
      assert.equal((await site.send('POST', `${marks}/end`, body)).statusCode, 422);
  });
});
