import assert from 'node:assert/strict';
import {
  type AccessFacts,
  checkAccess,
} from '../../../../src/aggregator/changes/facts/access/checkAccess.ts';
import { accessNeeds } from '../../../../src/contract/access/clusterAccess.ts';
import {
  type AccessLevel,
  privilegesOf,
  version9Privileges,
} from '../../../../src/contract/config/accessLevels.ts';

describe('the check of missing rights', () => {
  const of = (level: AccessLevel) => privilegesOf({ level, readsLogs: false });
  const facts = (paths: Record<string, string[]>, majorVersion = 9): AccessFacts => ({
    token: {
      majorVersion,
      granted: new Map(
        Object.entries(paths).map(([path, names]) => [path, new Map(names.map((name) => [name, true]))]),
      ),
    },
    tokenIds: ['proxbox@pve!a'],
    onlyMyGuests: false,
    isWritable: true,
    has: () => true,
  });

  it('has a distinct name for every need', () => {
    assert.equal(new Set(accessNeeds).size, accessNeeds.length);
  });

  it('asks version 8 for no privilege that it does not have', () => {
    const granted = of('full').filter((name) => !version9Privileges.includes(name));
    assert.equal(checkAccess('full', facts({ '/': granted }, 8)).state, 'available');
    assert.deepEqual(checkAccess('full', facts({ '/': granted })).missingPrivileges, version9Privileges);
    assert.deepEqual(checkAccess('replicate', facts({ '/': of('operate') }, 8)).missingPrivileges, [
      'Datastore.Allocate',
    ]);
  });

  it('does not refuse a token that may operate some guests', () => {
    for (const path of ['/vms/101', '/pool/web'])
      for (const need of ['start', 'intent_update_vm'] as const)
        assert.equal(
          checkAccess(need, facts({ '/': of('watch'), [path]: ['VM.PowerMgmt'] })).state,
          'limited',
        );
  });

  it('does not count a privilege on a path where it has no effect', () => {
    const granted = facts({ '/': of('operate'), '/nodes': ['Sys.Modify', 'Datastore.Allocate'] });
    assert.deepEqual(checkAccess('set_retention', granted).missingPrivileges, [
      'Datastore.Allocate',
      'Sys.Modify',
    ]);
  });

  it('reports unread privileges as unknown, but still names what the caller lacks', () => {
    const unread = { ...facts({}), token: null };
    assert.equal(checkAccess('start', unread).state, 'unknown');
    assert.deepEqual(checkAccess('start', { ...unread, has: () => false }).missingPermissions, [
      'operate_guests',
    ]);
  });

  it('names what a new token gains besides the missing privileges', () => {
    const { grant } = checkAccess('backups', { ...facts({ '/': of('watch') }), tokenIds: ['ops@pve!a'] });
    const named = [...of('watch'), 'VM.Backup', 'Datastore.AllocateSpace'];
    assert.deepEqual(
      grant?.furtherPrivileges,
      of('operate').filter((name) => !named.includes(name)),
    );
  });

  it("replaces another user's token instead of widening that user, and keeps its features", () => {
    const { grant } = checkAccess('logs', { ...facts({ '/': of('operate') }), tokenIds: ['ops@pve!a'] });
    assert.ok(grant?.createsToken && !grant.commands.includes('ops@pve'));
    assert.match(grant.commands, /Sys\.Syslog.*VM\.PowerMgmt/);
  });
});
