import assert from 'node:assert/strict';
import { healthySites, watchHealthySite } from '../../../support/alarmLifecycle/healthySites.ts';

// The `quiet` benchmark watches these sites for a whole day. This period outlasts the longest settle time.
const minutes = 35;

describe('a healthy site of 50 guests', () => {
  for (const [name, options] of Object.entries(healthySites))
    it(`on ${name} sends nothing, and gets at most 130 requests a minute`, async () => {
      const { notifications, requestsPerMinute } = await watchHealthySite(options, minutes);
      assert.deepEqual(notifications, []);
      assert.ok(requestsPerMinute <= 130, `${requestsPerMinute} requests a minute`);
    });
});
