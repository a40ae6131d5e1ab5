import assert from 'node:assert/strict';
import { toFleetStatus } from '../../../../src/cli/status/fleetStatus.ts';
import { summarizeCluster } from '../../../../src/domain/queries/fleetQueries.ts';
import { HttpFailure } from '../../../../src/http/httpFailure.ts';
import { allClearState } from '../../../../src/ui/alarms/noAlarmsLine.ts';
import { perform, type Step } from '../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import {
  minuteMs,
  restartAggregator,
  restoreApi,
  setApiFault,
  wait,
} from '../../../support/alarmLifecycle/steps.ts';

describe('a cluster whose checks cannot be read', () => {
  let site: Site;
  beforeEach(() => {
    site = new Site({ nodes: 1, guests: 2 });
  });
  afterEach(() => site.dispose());

  /** Returns whether the summary, the `status` command and the pages withhold the all-clear. */
  async function withheldAfter(...steps: Step[]): Promise<boolean[]> {
    await perform(site, steps);
    const { alarms, collector } = site.aggregator;
    const entry = alarms.entries()[0] ?? assert.fail();
    const summary = summarizeCluster(alarms.model, entry, site.clock.now());
    const status = toFleetStatus({ ...collector.snapshot(), alarms: [], summaries: [summary] }, []);
    return [summary.health, status.state, allClearState(alarms.model, entry.id, []).tone].map(
      (state) => state === 'unknown',
    );
  }
  const start = [restartAggregator, wait(30_000)];

  for (const path of [
    '/nodes/sim-n01/',
    '/nodes/sim-n01/disks',
    '/nodes/sim-n01/services',
    '/cluster/backup',
  ])
    it(`is partly checked while ${path} fails`, async () => {
      assert.deepEqual(await withheldAfter(setApiFault({ kind: '500', path }), ...start), [true, true, true]);
      assert.deepEqual(await withheldAfter(restoreApi, wait(6 * minuteMs)), [false, false, false]);
    });

  it('is not partly checked for a privilege that the token lacks', async () => {
    site.responseEdits.set('disks', () => {
      throw new HttpFailure('forbidden', 'sim-n01', 'Permission check failed', { httpStatus: 403 });
    });
    assert.deepEqual(await withheldAfter(...start, wait(3 * minuteMs)), [false, false, false]);
    const skipped = site.aggregator.collector.snapshot().clusters[0]?.checks?.notChecked;
    assert.ok(skipped?.some(({ check }) => check === 'smart'));
  });

  it('is not partly checked after a single failure', async () => {
    const fail = setApiFault({ kind: '500', path: '/cluster/backup' });
    assert.deepEqual(await withheldAfter(...start, fail, wait(105_000)), [false, false, false]);
    assert.deepEqual(await withheldAfter(wait(35_000)), [true, true, true]);
  });
});
