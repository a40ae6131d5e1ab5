import { strict as assert } from 'node:assert';
import { hasLockedPackages } from '../../../scripts/lib/lockedPackages.mjs';

describe('the packages of a lock file', () => {
  const machine = { os: 'linux', cpu: 'x64', libc: 'glibc' } as const;
  const tool = { version: '1.0.0' };
  const program = { version: '1.0.0', optional: true, os: ['linux'], cpu: ['x64'] };
  const wanted = {
    '': {},
    tool,
    'tool-linux-x64': { ...program, libc: ['glibc'] },
    'tool-linux-x64-musl': { ...program, libc: ['musl'] },
    'tool-darwin-x64': { ...program, os: ['darwin'] },
    keychain: { version: '1.0.0', optional: true },
  };

  it('are complete without optional packages and those for other platforms', () => {
    assert.equal(hasLockedPackages(wanted, { tool, 'tool-linux-x64': program }, machine), true);
  });

  it('are incomplete if npm recorded no installation', () => {
    assert.equal(hasLockedPackages(wanted, undefined, machine), false);
  });

  it("are incomplete if this platform's binary is missing or a version differs", () => {
    assert.equal(hasLockedPackages(wanted, { tool }, machine), false);
    const older = { tool: { version: '0.9.0' }, 'tool-linux-x64': program };
    assert.equal(hasLockedPackages(wanted, older, machine), false);
  });
});
