import assert from 'node:assert/strict';
import type { CheckInput, CheckOptions } from '../../../../../src/aggregator/collect/checks/check.ts';
import { ClockCheck } from '../../../../../src/aggregator/collect/nodes/clockCheck.ts';
import { CollectedCluster, failure } from '../harness.ts';

describe('a clock that could not be read', () => {
  for (const [code, reads] of [
    ['nodeUnreachable', 2],
    ['forbidden', 1],
  ] as const)
    it(`is ${reads > 1 ? 'read' : 'not read'} again a minute after the error ${code}`, async () => {
      const { clock, records } = new CollectedCluster();
      const options: Partial<CheckOptions> = { clock, changed: () => undefined };
      const input: Partial<CheckInput> = { onlineNodes: ['n1'], records };
      let count = 0;
      const check = new ClockCheck(options as CheckOptions, async () => {
        count += 1;
        throw failure(code);
      });
      await check.update(input as CheckInput);
      await clock.advance(70_000);
      await check.update(input as CheckInput);
      assert.equal(count, reads);
    });
});
