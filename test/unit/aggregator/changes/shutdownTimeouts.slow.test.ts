import assert from 'node:assert/strict';
import { operate } from '../../../support/alarmLifecycle/operate.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import { watchSite } from '../../../support/recovery/recover.ts';

describe('a guest that shuts down slowly', function () {
  this.timeout(60_000);
  let site: Site;
  afterEach(() => site.dispose());

  for (const [verb, ha, seconds, outcome] of [
    ['shutdown', 6, 180, 'done_with_warnings'],
    ['shutdown', 6, 175, 'done'],
    ['reboot', 0, 90, 'done_with_warnings'],
    ['reboot', 0, 40, 'done'],
  ] as const)
    it(`ends a ${verb} of ${seconds}s as ${outcome}`, async () => {
      site = new Site({ nodes: 3, guests: 6, ha });
      await watchSite(site);
      Object.assign(site.actualState.timings, { guestStopMs: seconds * 1000 });
      const { vmid } = site.guests.find(({ type }) => type === 'lxc') ?? assert.fail();
      const { results } = await operate(site, [{ verb, vmid }]);
      assert.partialDeepStrictEqual(results, [{ status: 'succeeded', outcome }]);
    });
});
