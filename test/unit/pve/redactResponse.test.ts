import assert from 'node:assert/strict';
import { redactResponse } from '../../../src/pve/redactResponse.ts';

describe('the redaction of a Proxmox response', () => {
  it('gives the same result for a status that it has seen before', () => {
    const rows = [{ status: 'vm:100 (pve1, started)' }, { status: 'failed: set --password hunter2' }];
    const expected = [rows[0], { status: 'failed: set --password [redacted]' }];
    assert.deepEqual([redactResponse(rows), redactResponse(rows)], [expected, expected]);
  });
});
