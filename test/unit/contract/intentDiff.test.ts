import assert from 'node:assert/strict';
import { redactText } from '../../../src/base/redact.ts';
import { type IntentDiff, parseDiff } from '../../../src/contract/intent/diff.ts';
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
