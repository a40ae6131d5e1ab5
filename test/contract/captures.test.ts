import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { ListResult } from '../../src/aggregator/collect/collector.ts';
import { buildRecords } from '../../src/aggregator/collect/model/buildRecords.ts';
import {
  applyRound,
  emptyParts,
  type RoundResults,
} from '../../src/aggregator/collect/model/clusterParts.ts';
import { noLocalResources } from '../../src/aggregator/collect/model/localResourceRecords.ts';
import { emptyMetadata } from '../../src/aggregator/collect/model/recordInputs.ts';
import { emptyRecords, fleetRecordsSchema } from '../../src/contract/model/fleet.ts';
import type { PveListName } from '../../src/pve/clusterLists.ts';
import type { RawRow } from '../../src/pve/values.ts';
import { haCaptureNames, readHaCapture } from '../support/fixtureFiles.ts';
import { toListResult } from '../support/listResults.ts';
import { parseResponse } from '../support/parseResponse.ts';

const threeNodes = new URL('../support/fixtures/captures/three-nodes.json', import.meta.url);

interface Frame {
  readonly time: number;
  readonly rows: RawRow[] | { error: string };
  readonly changed: Readonly<Record<string, unknown>>;
}

function toReading(list: PveListName, response: unknown): ListResult {
  if (Array.isArray(response)) return toListResult(list, response);
  const text =
    typeof response === 'object' && response !== null && 'error' in response ? String(response.error) : '';
  if (/migrated to rules/.test(text)) return { state: 'movedToRules' };
  if (/not implemented|no such|501/i.test(text)) return { state: 'unsupported' };
  if (typeof response === 'object' && response !== null && text === '') return toListResult(list, response);
  return {
    state: 'failed',
    error: {
      code: 'httpError',
      message: text,
      httpStatus: 500,
      endpoint: null,
      sinceMs: 0,
      retryAfterSeconds: null,
      certificate: null,
      expectedFingerprint: null,
    },
  };
}

const sections = {
  '/cluster/status': 'status',
  '/cluster/resources': 'resources',
  '/cluster/ha/resources': 'haResources',
  '/cluster/ha/groups': 'haGroups',
  '/cluster/ha/rules': 'haRules',
  '/cluster/ha/status/manager_status': 'managerStatus',
} as const;

function replay(frames: readonly Frame[]): void {
  let parts = emptyParts;
  let records = emptyRecords();
  const responses: Record<string, ListResult> = {};
  for (const [index, frame] of frames.entries()) {
    for (const [path, section] of Object.entries(sections))
      if (path in frame.changed) responses[section] = toReading(section, frame.changed[path]);
    responses.haStatus = toReading('haStatus', frame.rows);
    parts = applyRound(parts, responses as RoundResults, frame.time * 1000);
    records = buildRecords(
      parts,
      {
        key: 'c',
        nowMs: frame.time * 1000,
        pveVersion: null,
        views: [],
        endpoints: [],
        freshness: {
          lastSuccessMs: null,
          lastAttemptMs: null,
          consecutiveFailures: 0,
          intervalMs: null,
          error: null,
        },
        duplicateOf: null,
        localResources: noLocalResources,
        metadata: emptyMetadata,
      },
      records,
    );
    check(frame, records, `frame ${index}`);
  }
}

function check(frame: Frame, records: ReturnType<typeof emptyRecords>, where: string): void {
  assert.deepEqual(
    parseResponse(fleetRecordsSchema, records),
    records,
    `${where}: the records match the contract`,
  );
  if (!Array.isArray(frame.rows)) return;
  const quorum = frame.rows.find((row) => row.type === 'quorum');
  const [cluster] = records.clusters;
  if (quorum?.quorate !== 1 && cluster?.quorum.state !== 'standalone')
    assert.notEqual(
      cluster?.quorum.state,
      'quorate',
      `${where}: not reported as quorate, not shown as quorate`,
    );
  for (const row of frame.rows) {
    if (row.type === 'service') {
      const resource = records.resources.find((candidate) => candidate.sid === row.sid);
      assert.ok(resource, `${where}: ${String(row.sid)} has a record`);
      assert.equal(resource.state, row.state ?? null, `${where}: ${String(row.sid)}`);
      assert.equal(resource.crmState, row.crm_state ?? null);
      if (typeof row.max_restart === 'number') assert.equal(resource.maxRestart, row.max_restart);
    }
    if (row.type === 'lrm') {
      const node = records.nodes.find((candidate) => candidate.name === row.node);
      if (node !== undefined) assert.notEqual(node.lrm?.state, 'unknown', `${where}: ${String(row.status)}`);
    }
    if (row.type === 'master')
      assert.notEqual(cluster?.master.state, 'unknown', `${where}: ${String(row.status)}`);
    if (row.type === 'fencing')
      assert.notEqual(cluster?.fencing.state, 'unknown', `${where}: ${String(row.status)}`);
  }
  if (!frame.rows.some((row) => row.type === 'fencing'))
    assert.equal(cluster?.fencing.state, 'unsupported', where);
}

describe('recorded Proxmox responses', () => {
  it('three-nodes is converted to records that match its rows', () =>
    replay(JSON.parse(readFileSync(threeNodes, 'utf8'))));

  for (const name of haCaptureNames())
    it(`${name} is converted to records that match its rows`, () => replay(readHaCapture(name)));
});
