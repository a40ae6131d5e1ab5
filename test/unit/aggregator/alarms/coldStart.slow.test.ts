import assert from 'node:assert/strict';
import { perform } from '../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import {
  minuteMs,
  powerOff,
  powerOn,
  restartAggregator,
  wait,
} from '../../../support/alarmLifecycle/steps.ts';

describe('a cluster that starts after a power failure', function () {
  this.timeout(120_000);
  let site: Site;
  beforeEach(async () => {
    site = new Site({ guests: 3, ha: 3 });
    await perform(site, [restartAggregator, wait(minuteMs), [0, 1, 2].map(powerOff), wait(3 * minuteMs)]);
  });
  afterEach(() => site.dispose());

  const sent = (): string[] =>
    site.sent.flatMap(({ change, incident: { alarm } }) =>
      alarm.severity === 'info' ? [] : `${change} ${alarm.kind}`,
    );

  it('is one incident, although its nodes return at different times', async () => {
    await perform(site, [powerOn(0), wait(30_000), powerOn(1), wait(20_000), powerOn(2), wait(6 * minuteMs)]);
    assert.deepEqual(sent(), ['started unreachable', 'resolved unreachable']);
    assert.ok(site.sent.some(({ restartedNodes }) => restartedNodes?.includes(site.node(0).name)));
  });

  it('is one incident if its nodes return together', async () => {
    await perform(site, [[0, 1, 2].map(powerOn), wait(6 * minuteMs)]);
    assert.deepEqual(sent(), ['started unreachable', 'resolved unreachable']);
    assert.ok(site.sent.some(({ restartedNodes }) => restartedNodes?.includes(site.node(0).name)));
  });

  it('reports a node that stays off', async () => {
    await perform(site, [[0, 1].map(powerOn), wait(6 * minuteMs)]);
    assert.ok(sent().includes('started nodeLost'), sent().join());
  });
});
