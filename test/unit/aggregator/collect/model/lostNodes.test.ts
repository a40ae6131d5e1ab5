import assert from 'node:assert/strict';
import { buildRecords } from '../../../../../src/aggregator/collect/model/buildRecords.ts';
import { applyRound, emptyParts } from '../../../../../src/aggregator/collect/model/clusterParts.ts';
import { noLocalResources } from '../../../../../src/aggregator/collect/model/localResourceRecords.ts';
import type { RecordInputs } from '../../../../../src/aggregator/collect/model/recordInputs.ts';
import { emptyMetadata } from '../../../../../src/aggregator/collect/model/recordInputs.ts';
import { emptyRecords } from '../../../../../src/contract/model/fleet.ts';
import { toListResult } from '../../../../support/listResults.ts';

/** Polls a two-node cluster at the given times. In each round, pve2 is online or offline, or the status fails. */
function read(...rounds: readonly (readonly [atMs: number, pve2: boolean | 'failed'])[]) {
  let parts = emptyParts;
  let records = emptyRecords();
  for (const [nowMs, pve2] of rounds) {
    const rows = [
      { type: 'cluster', name: 'prod', quorate: 1, nodes: 2 },
      { type: 'node', name: 'pve1', online: 1 },
      { type: 'node', name: 'pve2', online: pve2 === true ? 1 : 0 },
    ];
    const error = { code: 'timeout', message: 'no answer', endpoint: null, httpStatus: null } as never;
    parts = applyRound(
      parts,
      { status: pve2 === 'failed' ? { state: 'failed', error } : toListResult('status', rows) },
      nowMs,
    );
    const context: RecordInputs = {
      key: 'prod',
      nowMs,
      pveVersion: null,
      views: [],
      endpoints: [],
      freshness: {
        lastSuccessMs: nowMs,
        lastAttemptMs: nowMs,
        consecutiveFailures: 0,
        intervalMs: 5_000,
        error: null,
      },
      duplicateOf: null,
      localResources: noLocalResources,
      metadata: emptyMetadata,
    };
    records = buildRecords(parts, context, records);
  }
  const node = records.nodes.find(({ name }) => name === 'pve2');
  return [node?.offlineSinceMs, node?.lastOnlineMs];
}

describe('the time at which a node went offline', () => {
  it('is bounded by the first poll that missed it and the previous poll', () => {
    assert.deepEqual(read([1_000, true]), [null, null]);
    assert.deepEqual(read([1_000, true], [6_000, true], [11_000, false]), [11_000, 6_000]);
    assert.deepEqual(read([6_000, true], [11_000, false], [16_000, false]), [11_000, 6_000]);
  });

  it('has no lower bound if the node was never seen online', () => {
    assert.deepEqual(read([1_000, false], [6_000, false]), [1_000, null]);
  });

  it('includes the period in which the status could not be read', () => {
    assert.deepEqual(read([1_000, true], [6_000, 'failed'], [66_000, false]), [66_000, 1_000]);
  });

  it('is cleared when the node returns', () => {
    assert.deepEqual(read([1_000, true], [6_000, false], [11_000, true]), [null, null]);
  });
});
