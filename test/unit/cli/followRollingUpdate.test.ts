import assert from 'node:assert/strict';
import { CommandError } from '../../../src/cli/commandLine.ts';
import { retryDuringOutage } from '../../../src/cli/retryDuringOutage.ts';
import { followRun } from '../../../src/cli/rolling/followRun.ts';
import { statusLines } from '../../../src/cli/rolling/rollingLines.ts';
import { ServerRejectionError } from '../../../src/client/apiCaller.ts';
import type { RollingUpdate } from '../../../src/contract/rolling/rollingUpdate.ts';
import { FakeClock } from '../../support/fakeClock.ts';
import { buildRollingUpdate, canceledFields } from '../../support/updateFixtures.ts';

describe('following a rolling update on the command line', () => {
  /** Follows a run with these replies. The last one repeats. */
  async function follow(...replies: (RollingUpdate | Error)[]) {
    const clock = new FakeClock();
    const changes: string[] = [];
    const outages: string[] = [];
    const result = followRun(buildRollingUpdate(), {
      clock,
      read: () =>
        retryDuringOutage(
          async () => {
            const reply = (replies.length > 1 ? replies.shift() : replies[0]) ?? assert.fail();
            if (reply instanceof Error) throw reply;
            return reply;
          },
          (error) => outages.push(String(error)),
          clock,
        ),
      statusLines: (run) => statusLines(run, (action) => `cli ${action}`),
      onChange: (lines) => changes.push(lines.join('\n')),
    }).catch((error: unknown) => error);
    await clock.advance(11 * 60_000);
    return { result: await result, changes, outages };
  }
  const down = new ServerRejectionError(503, null, 'down');

  it('prints the manual step once, survives a restart of the aggregator, and ends with what is left', async () => {
    const canceled = buildRollingUpdate(canceledFields);
    const { result, changes, outages } = await follow(buildRollingUpdate(), down, down, canceled);
    assert.deepEqual([result, changes.length, outages.length], [canceled, 2, 1]);
    assert.match(changes[0] ?? '', /apt update && apt dist-upgrade.*cli confirm --node pve3 --step update/s);
    assert.match(changes[1] ?? '', /ceph osd unset noout/);
  });

  it('gives up after a long outage, and at once if the request is rejected', async () => {
    assert.equal((await follow(down)).result, down);
    const rejected = new CommandError('revoked');
    assert.deepEqual(await follow(rejected).then(({ result, outages }) => [result, outages]), [rejected, []]);
  });
});
