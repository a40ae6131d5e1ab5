import assert from 'node:assert/strict';
import { changeResult } from '../../../../src/aggregator/changes/execution/changeResult.ts';
import { interruptedChangeResult } from '../../../../src/aggregator/changes/workflows/documents/apply/interruptedChange.ts';
import {
  parseRecordedChange,
  serializeChange,
} from '../../../../src/aggregator/changes/workflows/documents/apply/recordedChange.ts';

describe('an interrupted creation whose task and settings have succeeded', () => {
  const diff = { op: 'create', kind: 'qemu', payload: { vmid: 500, node: 'pve1', cores: 2 } };
  const path = '/nodes/pve1/qemu/500';
  function resultWith(...last: object[]) {
    const calls = [
      { method: 'POST', path: '/nodes/pve1/qemu/900/clone', params: {} },
      { method: 'PUT', path: `${path}/config`, params: { cores: 2 } },
      ...last,
    ];
    const item = {
      ...diff,
      upid: null,
      started_at_ms: 0,
      options_json: serializeChange(diff as never, calls as never),
    };
    const runner = { finish: async () => changeResult('all', 'success', 'Created.') };
    return interruptedChangeResult(
      parseRecordedChange(item as never) ?? assert.fail(),
      item,
      runner as never,
      { cluster: {} } as never,
    );
  }

  it('is complete if nothing else was planned', async () => {
    assert.equal((await resultWith()).status, 'succeeded');
  });

  for (const [completes, command] of [
    ['template', /qm template 500/],
    ['cipassword', /qm set 500 --cipassword/],
  ] as const)
    it(`is not complete without its ${completes}, and names the command`, async () => {
      const { status, message } = await resultWith({ method: 'PUT', path, params: {}, completes });
      assert.notEqual(status, 'succeeded');
      assert.match(message, command);
    });
});
