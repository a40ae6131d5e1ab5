import assert from 'node:assert/strict';
import { perform, type Step } from '../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import { minuteMs, restartAggregator, setNode, wait } from '../../../support/alarmLifecycle/steps.ts';

describe('a degraded pool, after a restart of the aggregator,', () => {
  let site: Site;
  beforeEach(async () => {
    site = new Site({ nodes: 1, guests: 2, storage: 'local-zfs' });
    await perform(site, [
      setNode(0, { diskFaults: { poolHealth: 'DEGRADED' } }),
      restartAggregator,
      wait(2 * minuteMs),
    ]);
    site.sent.length = 0;
  });
  afterEach(() => site.dispose());

  const vanish: Step = ({ responseEdits }) => responseEdits.set('zfsPools', () => []);
  const becomeUnreadable: Step = ({ degrader }) => {
    degrader.current = { reader: 'zfsPools', mode: 'failed' };
  };
  for (const [title, step, severity, sent] of [
    ['is critical if it has vanished meanwhile', vanish, 'critical', ['worsened']],
    ['keeps its alarm if the pools cannot be listed', becomeUnreadable, 'warning', []],
    ['is resolved if it was repaired meanwhile', setNode(0, { diskFaults: {} }), undefined, ['resolved']],
  ] as const)
    it(title, async () => {
      site.onDidStart = () => perform(site, step);
      await perform(site, [restartAggregator, wait(3 * minuteMs)]);
      const isAboutPool = ({ kind }: { readonly kind: string }) => kind === 'zfsPoolUnhealthy';
      assert.equal(site.aggregator.alarms.all().find(isAboutPool)?.severity, severity);
      assert.deepEqual(
        site.sent.filter(({ incident }) => isAboutPool(incident.alarm)).map(({ change }) => change),
        sent,
      );
    });
});
