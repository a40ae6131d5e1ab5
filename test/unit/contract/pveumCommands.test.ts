import assert from 'node:assert/strict';
import {
  createTokenCommands,
  grantCommands,
  optionalRoleOf,
} from '../../../src/contract/config/pveumCommands.ts';
import { operationNames } from '../../../src/contract/operate/operations.ts';
import { requiredPrivileges } from '../../../src/contract/operate/privileges.ts';

describe('the pveum commands', () => {
  const privilegesOf = (block: string | null) =>
    [...(block ?? '').matchAll(/--privs (\S+)/g)].flatMap(([, list = '']) => list.split(','));

  it('grant only audit privileges for watching', () => {
    const kinds = privilegesOf(createTokenCommands('watch', 'a1')).map((name) => name.split('.').at(-1));
    assert.deepEqual([...new Set(kinds)], ['Audit']);
  });

  it('grant what every operation needs, for operating or in an optional role', () => {
    const granted = privilegesOf(createTokenCommands('operate', 'a1'));
    for (const operation of operationNames)
      for (const { privileges } of requiredPrivileges(
        operation,
        { vmid: null, node: null },
        { storage: 'nas' },
      ))
        assert.ok(
          privileges.some((name) => granted.includes(name) || optionalRoleOf(name) !== undefined),
          operation,
        );
  });

  it('add only the missing roles, and only to tokens of the dedicated user', () => {
    assert.deepEqual(privilegesOf(grantCommands(['proxbox@pve!a1'], ['VM.Console'])), ['VM.Console']);
    for (const id of ['ops@pve!a1', "proxbox@pve!a'b", 'proxbox@pve'])
      assert.equal(grantCommands([id], ['VM.Console']), null, id);
  });
});
