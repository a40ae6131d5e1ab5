import assert from 'node:assert/strict';
import { lrmState, masterState, parseHaStatusText } from '../../../../src/pve/haStatus.ts';

describe('HA state names', () => {
  for (const word of ['constructor', 'toString', '__proto__', 'hasOwnProperty', 'warp'])
    it(`are unknown if Proxmox does not define them: ${word}`, () => {
      const text = parseHaStatusText(`n1 (${word}, Thu Jan  1 00:00:00 2026)`);
      assert.equal(lrmState(text), 'unknown');
      assert.equal(masterState(text), 'unknown');
    });

  it('are recognized if Proxmox defines them', () => {
    const text = parseHaStatusText('n1 (old timestamp - dead?, Thu Jan  1 00:00:00 2026)');
    assert.deepEqual([lrmState(text), masterState(text)], ['unresponsive', 'unresponsive']);
  });
});
