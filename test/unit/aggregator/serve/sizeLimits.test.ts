import assert from 'node:assert/strict';
import * as z from 'zod';
import { JsonError, parseUntrustedJson } from '../../../../src/aggregator/serve/parseUntrustedJson.ts';
import { ReplyError } from '../../../../src/aggregator/serve/replyError.ts';
import { maxDiffs, parseDiff } from '../../../../src/contract/intent/diff.ts';
import { planRequestSchema } from '../../../../src/contract/intent/plan.ts';
import { operationRequestSchema } from '../../../../src/contract/operate/operationRoutes.ts';
import { parseWithinLimits, sizeLimitsOf } from '../../../../src/contract/schemas/sizeLimits.ts';
import { startTestServer } from './harness.ts';

const list = (length: number, item: unknown = {}): unknown[] => Array(length).fill(item);
const record = (length: number) => Object.fromEntries(Array.from({ length }, (_, at) => [`k${at}`, 0]));

/** Returns the path at which a body is rejected for its size, or `null` if it is accepted. */
function rejectedAt(schema: z.ZodType, body: unknown): readonly (string | number)[] | null {
  try {
    parseUntrustedJson(JSON.stringify(body), sizeLimitsOf(schema));
    return null;
  } catch (error) {
    assert.ok(error instanceof JsonError && error.code === 'too_big', String(error));
    return error.path;
  }
}

describe('size limits of a request', () => {
  it('are those that the schema declares, at any depth', () => {
    const inner = z.union([z.string(), z.array(z.number()).max(2), z.array(z.string()).max(3)]);
    const schema = z.object({
      long: z.array(z.number()).max(5_000).default([]),
      rows: z.array(z.record(z.string(), inner.nullable())).max(2).optional(),
    });
    assert.equal(rejectedAt(schema, { long: list(5_000, 1), rows: list(2, { a: list(3, 'x,y') }) }), null);
    assert.deepEqual(rejectedAt(schema, { long: list(5_001, 1) }), ['long']);
    assert.deepEqual(rejectedAt(schema, { rows: list(3) }), ['rows']);
    assert.deepEqual(rejectedAt(schema, { rows: [{}, { a: list(4) }] }), ['rows', 1, 'a']);
  });

  it('apply before the body is parsed', () => {
    const unfinished = `{"diffs":[${'{},'.repeat(maxDiffs)}`;
    assert.throws(() => parseUntrustedJson(unfinished, sizeLimitsOf(planRequestSchema)), { code: 'too_big' });
  });

  it('cover lists and objects that the schema leaves open', () => {
    const withOptions = (options: object) => rejectedAt(operationRequestSchema, { steps: [{ options }] });
    assert.equal(withOptions({ resources: list(1_000, 'vm:100') }), null);
    assert.deepEqual(withOptions({ resources: list(1_001) }), ['steps', 0, 'options', 'resources']);
    assert.deepEqual(withOptions(record(60_000)), ['steps', 0, 'options']);
    assert.deepEqual(withOptions({ ['k'.repeat(256)]: 1 }), ['steps', 0, 'options']);
  });

  it('cover many small lists, but not the largest plan', () => {
    assert.deepEqual(rejectedAt(planRequestSchema, { x: list(1_000, list(101)) }), []);
    assert.deepEqual(rejectedAt(planRequestSchema, { x: list(1_000, list(301, 0)) }), []);
    const devices = list(32, { key: 'scsi1', storage: 'local', size_gib: 1 });
    const diff = {
      op: 'create',
      kind: 'qemu',
      payload: { vmid: 100, node: 'a', disks: devices, nics: devices },
    };
    assert.equal(rejectedAt(planRequestSchema, { diffs: list(maxDiffs, diff) }), null);
  });

  it('stop at a flood of unknown fields, but only where the schema is strict', () => {
    const read = (diff: object) =>
      parseUntrustedJson(JSON.stringify({ diffs: list(100, diff) }), sizeLimitsOf(planRequestSchema));
    assert.throws(() => read(record(11)), { code: 'unrecognized_keys', path: ['diffs', 90, 'k10'] });
    assert.doesNotThrow(() => read({ payload: record(11) }));
  });

  it('keep the items of an oversized list from being validated', () => {
    let validated = 0;
    const schema = z.object({ tags: z.array(z.unknown().refine(() => ++validated > 0)).max(2) });
    const { error } = parseWithinLimits(schema, { tags: list(3) });
    assert.deepEqual(
      error?.issues.map(({ code, path }) => [code, path]),
      [['too_big', ['tags']]],
    );
    assert.equal(validated, 0);
    assert.equal(parseWithinLimits(schema, { tags: list(2) }).success, true);
    assert.equal(validated, 2);
  });

  it('block only the change whose payload has an oversized list', () => {
    const read = parseDiff({ op: 'update', kind: 'qemu', payload: { vmid: 100, disks: list(33, 0) } }, 0);
    assert.equal('problem' in read && read.problem.path, 'payload.disks');
  });

  it('are applied by the routes', async () => {
    const { status, body } = await startTestServer().request('/fleet/what-if', {
      method: 'POST',
      payload: JSON.stringify({ cluster: 'lab', nodes: list(50_000) }),
    });
    const { detail } = body as { detail: { type: string; loc: unknown }[] };
    assert.deepEqual(
      [status, detail.map(({ type, loc }) => [type, loc])],
      [422, [['too_big', ['body', 'nodes']]]],
    );
  });
});

describe('an error response', () => {
  it('lists a limited number of errors and says that there are more', async () => {
    const { status, body } = await startTestServer().request('/fleet/what-if', {
      method: 'POST',
      payload: JSON.stringify(record(1_000)),
    });
    const { detail } = body as { detail: { type: string }[] };
    assert.deepEqual([status, detail.length, detail.at(-1)?.type], [422, 51, 'too_many_errors']);
  });

  it('keeps the start and the end of a long text', () => {
    const { detail } = ReplyError.rejection(422, 'options_invalid', `Start ${'x'.repeat(700_000)} end`).body;
    assert.match(String(detail), /^Start x{1,1000}…x{1,1000} end$/);
  });
});
