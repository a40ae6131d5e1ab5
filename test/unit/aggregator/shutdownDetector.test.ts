import assert from 'node:assert/strict';
import type { ClusterParts } from '../../../src/aggregator/collect/model/clusterParts.ts';
import { ShutdownDetector } from '../../../src/aggregator/collect/nodes/shutdownDetector.ts';

describe('ShutdownDetector', () => {
  const requestedAtMs = 100_000_000;

  /** Returns the sign after a reboot request, given the uptimes that the node reports before and 5s after it. */
  function signAfter(beforeSeconds: number, afterSeconds: number): number | null {
    const detector = new ShutdownDetector();
    const report = (uptime: number, readAtMs: number): void => {
      const parts = {
        status: [{ type: 'node', name: 'pve1', online: true }],
        nodeRows: [{ node: 'pve1', uptime }],
        sections: { resources: { readAtMs } },
      };
      detector.recordMembers(parts as unknown as ClusterParts, readAtMs);
    };
    report(beforeSeconds, requestedAtMs - 7_200_000);
    detector.recordRequest('pve1', requestedAtMs);
    report(afterSeconds, requestedAtMs + 5_000);
    return detector.sinceMs('pve1');
  }

  it('ends a shutdown if the node has rebooted between two rounds', () => {
    assert.equal(signAfter(86_400, 3), null);
  });

  it('keeps a shutdown if the node has not rebooted since the request', () => {
    assert.deepEqual([signAfter(86_400, 93_605), signAfter(86_400, 3_600)], [requestedAtMs, requestedAtMs]);
  });
});
