import assert from 'node:assert/strict';
import {
  missingOperationPrivileges,
  missingOptionalPrivileges,
} from '../../../src/aggregator/collect/model/missingPrivileges.ts';
import { checkPrivileges } from '../../../src/cli/check/checkCluster.ts';
import { checkMessages } from '../../../src/cli/check/checkMessages.ts';
import { setupBlock } from '../../../src/contract/config/pveumCommands.ts';
import type { PvePermissions } from '../../../src/pve/permissions.ts';

/** Returns the permissions of a token that the wizard's commands create. */
function wizardToken(without?: string): PvePermissions {
  const privileges = [
    ...setupBlock({ level: 'operate', readsLogs: false, tokenId: 'proxbox@pve!editor-1' }).matchAll(
      /--privs (\S+)/g,
    ),
  ]
    .flatMap(([, list = '']) => list.split(','))
    .filter((privilege) => privilege !== without);
  const granted = new Map(privileges.map((privilege) => [privilege, true]));
  return new Map(['/', '/vms', '/nodes', '/storage', '/pool'].map((path) => [path, granted]));
}

describe('the privilege check', () => {
  it("finds nothing missing for the wizard's roles", () => {
    const permissions = wizardToken();
    assert.deepEqual(missingOperationPrivileges(permissions), []);
    assert.deepEqual(missingOptionalPrivileges(permissions), [
      'Datastore.Allocate',
      'Sys.Modify',
      'VM.Replicate',
    ]);
    assert.equal(checkPrivileges(permissions, true).state, 'ok');
  });

  it("suggests only the privilege of the wizard's roles if Proxmox accepts several", () => {
    const permissions = wizardToken('VM.Allocate');
    assert.deepEqual(missingOperationPrivileges(permissions), ['Permissions.Modify', 'VM.Allocate']);
    assert.deepEqual(checkPrivileges(permissions, true), {
      state: 'warning',
      message: checkMessages.writePrivilegesMissing({ privileges: 'VM.Allocate' }),
    });
  });
});
