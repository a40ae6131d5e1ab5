import assert from 'node:assert/strict';
import { HttpFailure } from '../../../src/http/httpFailure.ts';
import { mayHaveTakenEffect } from '../../../src/pve/writeOutcome.ts';

describe('a write that Proxmox answers with an error', () => {
  for (const [message, isOpen] of [
    ["close (rename) atomic file '/etc/pve/jobs.cfg' failed: Input/output error", true],
    ["unable to open file '/etc/pve/jobs.cfg.tmp.811' - Permission denied", false],
    ["mkdir '/mnt/pve/nas/dump' failed: Input/output error", false],
  ] as const)
    it(`${isOpen ? 'may have' : 'has not'} taken effect after "${message}"`, () => {
      const failure = new HttpFailure('httpError', 'pve1:8006', message, { httpStatus: 500 });
      assert.equal(mayHaveTakenEffect(failure), isOpen);
    });
});
