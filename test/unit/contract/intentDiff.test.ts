import assert from 'node:assert/strict';
import * as z from 'zod';
import { redactText } from '../../../src/base/redact.ts';
import { type IntentDiff, intentDiffSchema, parseDiff } from '../../../src/contract/intent/diff.ts';
import { intentValidationMessages } from '../../../src/contract/intent/intentValidationMessages.ts';

describe('a change that names its target twice', () => {
  const read = (fields: Partial<IntentDiff>) =>
    parseDiff({ op: 'update', kind: 'qemu', payload: { vmid: 105, node: 'pve1' }, ...fields }, 0);

  it('is accepted if both match', () => {
    const diff = read({ desired_vmid: 105, proxmox_node: 'pve1' });
    assert.ok('payload' in diff);
    assert.equal(diff.payload.vmid, 105);
  });

  it('is rejected if they differ', () => {
    for (const [fields, path] of [
      [{ desired_vmid: 106 }, 'payload.vmid'],
      [{ proxmox_node: 'pve2' }, 'payload.node'],
    ] as const) {
      const diff = read(fields);
      assert.ok('problem' in diff);
      assert.deepEqual([diff.problem.code, diff.problem.path], ['payload_invalid', path]);
    }
  });
});

describe('a change with an unknown field', () => {
  it('names the field in a message that survives redaction', () => {
    const payload = { vmid: 140, node: 'pve1', cloud_init: { password: 'hunter2' } };
    const diff = parseDiff({ op: 'create', kind: 'qemu', payload }, 0);
    assert.ok('problem' in diff);
    assert.equal(
      redactText(diff.problem.message),
      `${intentValidationMessages.unknownField()} (payload.cloud_init.password)`,
    );
  });
});

describe('the payload of a change', () => {
  const { payload } = intentDiffSchema.shape;
  const record = z.record(z.string(), z.unknown()).optional();

  it('is parsed like a record of unknown values', () => {
    for (const text of [
      '{}',
      '{"a":[1],"b":null}',
      '{"__proto__":{"vmid":1},"a":1}',
      '[]',
      'null',
      '7',
      '"a"',
    ]) {
      const [actual, expected] = [payload, record].map((schema) => schema.safeParse(JSON.parse(text)));
      assert.deepEqual(
        [actual?.data, actual?.error?.issues],
        [expected?.data, expected?.error?.issues],
        text,
      );
    }
  });

  it('has the JSON Schema of such a record', () => {
    assert.deepEqual(z.toJSONSchema(payload, { unrepresentable: 'any' }), z.toJSONSchema(record));
  });
});
