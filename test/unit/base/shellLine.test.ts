import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { shellLine } from '../../../src/base/shellLine.ts';

describe('a command line with names from Proxmox', () => {
  it('leaves a plain name unquoted', () => {
    assert.equal(shellLine`zpool status ${'tank-1'} ${7}`, 'zpool status tank-1 7');
  });

  it('passes any other name to the command as one unchanged word', function () {
    if (process.platform === 'win32') this.skip();
    for (const name of [
      'my pool',
      "it's",
      '$(echo a)',
      '`echo a`',
      'a;b',
      'a && b',
      '*',
      '~',
      '"',
      '\\',
      '',
      'é',
    ])
      assert.equal(
        execFileSync('sh', ['-c', shellLine`printf '[%s]' ${name}` ?? ''], { encoding: 'utf8' }),
        `[${name}]`,
      );
  });

  it('does not exist for a name that would run when pasted, hide text or become an option', () => {
    for (const name of ['a\nb', 'a\rb', '\u001b[2K', 'a\u202eb', '-f'])
      assert.equal(shellLine`zpool clear ${name}`, null);
  });
});
