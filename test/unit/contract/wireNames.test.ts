import assert from 'node:assert/strict';
import * as z from 'zod';
import { fleetSnapshotSchema } from '../../../src/contract/model/fleet.ts';
import { lenientRows, lenientText, openEnum } from '../../../src/contract/schemas/lenient.ts';
import { parseWire, toWire, wireName } from '../../../src/contract/wireNames.ts';
import { buildError, buildFleet, buildSnapshot } from '../../support/fleetBuilders.ts';

const sent = (schema: z.ZodType, value: unknown) => JSON.parse(JSON.stringify(toWire(schema, value)));

describe('released names on the wire', () => {
  const row = z.object({
    reason: wireName('why', lenientText),
    name: lenientText,
    state: openEnum(['active', 'unresponsive'], { unresponsive: 'silent' }),
  });
  const schema = z.object({
    rows: wireName('list', lenientRows(row)),
    byNode: z.record(z.string(), row.nullable()).optional(),
  });
  const internal = { reason: 'r', name: 'unresponsive', state: 'unresponsive' };
  const external = { why: 'r', name: 'unresponsive', state: 'silent' };

  it('are mapped in both directions at any depth', () => {
    const value = { rows: [internal], byNode: { pve1: internal, pve2: null } };
    const wire = { list: [external], byNode: { pve1: external, pve2: null } };
    assert.deepEqual(sent(schema, value), wire);
    assert.deepEqual(parseWire(schema, wire).data, value);
  });

  it('leave the original value unchanged', () => {
    const value = { rows: [{ ...internal }] };
    toWire(schema, value);
    assert.deepEqual(value, { rows: [internal] });
  });

  it('leave malformed input for the schema to handle', () => {
    assert.deepEqual(parseWire(schema, { list: [null, 7, [], external] }).data, { rows: [internal] });
    assert.deepEqual(parseWire(schema, { list: 'text' }).data, { rows: [] });
    assert.equal(parseWire(schema, null).success, false);
  });

  it('include the fields and values of fleet records', () => {
    const snapshot = buildSnapshot(buildFleet('prod'));
    const [cluster] = snapshot.clusters;
    assert.ok(cluster);
    cluster.taskListError = buildError({ code: 'unsupported', retryAfterSeconds: 3 });
    const wire = sent(fleetSnapshotSchema, snapshot);
    const { taskListError, endpoints } = wire.clusters[0];
    assert.deepEqual(
      [taskListError.code, taskListError.retryAfterS, endpoints[0].state],
      ['notOffered', 3, 'answering'],
    );
    assert.deepEqual(['ties' in wire.guests[0], 'localResources' in wire.guests[0]], [true, false]);
    assert.deepEqual(parseWire(fleetSnapshotSchema, wire).data, fleetSnapshotSchema.parse(snapshot));
  });
});
