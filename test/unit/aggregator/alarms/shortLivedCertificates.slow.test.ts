import assert from 'node:assert/strict';
import { Site } from '../../../support/alarmLifecycle/site.ts';

type Days = readonly [lifetime: number, remaining: number];

describe('the alarm about a certificate with a short lifetime', () => {
  let site: Site;
  afterEach(() => site.dispose());

  const cases: readonly (readonly [string, first: Days, second: Days, node: string | null])[] = [
    ['stays quiet until its renewal is overdue', [6, 2.5], [730, 300], null],
    ['is raised in its last quarter', [6, 1], [730, 300], 'sim-n01'],
    ['does not hide a later certificate that is overdue', [6, 4], [90, 10], 'sim-n02'],
  ];
  for (const [title, first, second, node] of cases)
    it(title, async () => {
      site = new Site({ nodes: 2, guests: 0 });
      const nowSeconds = Math.floor(site.clock.now() / 1000);
      site.responseEdits.set('certificates', (_rows, path) => {
        const [lifetime, remaining] = path.includes('sim-n01') ? first : second;
        const notafter = nowSeconds + remaining * 86_400;
        return [{ filename: 'pveproxy-ssl.pem', notbefore: notafter - lifetime * 86_400, notafter }];
      });
      await site.start();
      await site.run(60_000);
      const alarm = site.aggregator.alarms.all().find(({ kind }) => kind === 'certificateExpiry');
      assert.equal(alarm === undefined ? null : /sim-n\d+/.exec(alarm.summary)?.[0], node);
    });
});
