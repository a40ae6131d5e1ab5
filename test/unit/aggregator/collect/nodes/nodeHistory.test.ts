import assert from 'node:assert/strict';
import { NodeHistory } from '../../../../../src/aggregator/collect/nodes/nodeHistory.ts';

describe("a node's history", () => {
  const startMs = 100_000_000;
  const firstBootMs = startMs - 86_400_000;
  let history: NodeHistory;

  /** Reports an uptime at a time after the start, both in seconds. `null` lists the node as offline. */
  function report(
    atSeconds: number,
    nodeSeconds: number | null,
    { jumpMs = 0, isQuorate = true, isAfterGap = false } = {},
  ): void {
    const readAtMs = startMs + atSeconds * 1000 + jumpMs;
    history.recordMembership({ online: nodeSeconds !== null, isQuorate, isAfterGap }, readAtMs);
    history.recordUptimes({ nodeSeconds, guestSeconds: 0, readAtMs }, readAtMs, atSeconds * 1000);
  }

  beforeEach(() => {
    history = new NodeHistory();
    report(0, 86_400);
  });

  it('keeps the boot time while the age of the reports varies', () => {
    report(18, 86_410);
    assert.equal(history.bootedAtMs, firstBootMs);
  });

  it('ignores the old uptime that Proxmox repeats after a return', () => {
    report(10, null);
    report(120, 86_405);
    assert.deepEqual([history.bootedAtMs, history.returnedAtMs], [firstBootMs, startMs + 120_000]);
    report(130, 40);
    assert.deepEqual(
      [history.bootedAtMs, history.unreportedBoot?.isAfterReportedOutage],
      [startMs + 90_000, true],
    );
  });

  it('has an unreported boot if no node saw it leave', () => {
    report(100, null, { isQuorate: false, isAfterGap: true });
    report(110, null);
    report(130, 40);
    assert.equal(history.unreportedBoot?.previous.bootMs, firstBootMs);
  });

  it("takes a jump of the aggregator's clock for no boot", () => {
    for (const seconds of [20, 30]) report(seconds, 86_400 + seconds, { jumpMs: 400 * 86_400_000 });
    assert.deepEqual([history.bootedAtMs, history.unreportedBoot], [firstBootMs + 400 * 86_400_000, null]);
  });

  for (const [uptime, isOver] of [
    [3, true],
    [93_605, false],
    [3_600, false],
  ] as const)
    it(`${isOver ? 'ends' : 'keeps'} a shutdown if the uptime is ${uptime}s just after the request`, () => {
      history.shutdown.recordRequest(startMs + 7_200_000);
      report(7_205, uptime);
      assert.equal(history.shutdown.sinceMs === null, isOver);
    });
});
