import assert from 'node:assert/strict';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import { dayMs, minuteMs } from '../../../support/alarmLifecycle/steps.ts';

describe('the remedy for an expiring token', () => {
  let site: Site;
  afterEach(() => site.dispose());

  for (const [title, tokenPolicy, pattern] of [
    ['adds a year without a policy', undefined, /^pveum user token modify .* --expire \d+$/],
    [
      'keeps to the maximum lifetime',
      { 'max-lifetime': '7776000' },
      /--expire \$\(\(\$\(date \+%s\) \+ 7776000\)\)$/,
    ],
    ['is no command if the policy forbids an extension', { 'disallow-expiry-extension': 1 }, /^$/],
  ] as const)
    it(title, async () => {
      site = new Site({ release: '9.3', nodes: 1, guests: 0 });
      const tokenExpirySeconds = Math.floor((site.clock.now() + 3 * dayMs) / 1000);
      Object.assign(site.actualState, { tokenPolicy, tokenExpirySeconds });
      await site.start();
      await site.run(minuteMs);
      const { remedies } =
        site.aggregator.alarms.all().find(({ kind }) => kind === 'tokenExpiry') ?? assert.fail();
      assert.match(
        remedies?.flatMap((remedy) => ('command' in remedy ? remedy.command : [])).join() ?? '',
        pattern,
      );
    });
});
