import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { accessLevelMessages } from '../../../src/contract/config/accessLevelMessages.ts';
import { type AccessLevel, accessLevels } from '../../../src/contract/config/accessLevels.ts';
import {
  dedicatedTokenId,
  grantBlock,
  grantCommands,
  setupBlock,
  setupPrivileges,
} from '../../../src/contract/config/pveumCommands.ts';
import { guestOptions } from '../../../src/contract/intent/options/guestOptions.ts';
import { operationNames } from '../../../src/contract/operate/operations.ts';
import { requiredPrivileges } from '../../../src/contract/operate/privileges.ts';
import { AccessControl } from '../../../src/simulator/auth.ts';
import { recordedData } from '../../support/datacenterReplies.ts';
import { Pveum } from '../../support/pveum.ts';

describe('the pveum commands', () => {
  const tokenId = dedicatedTokenId('editor', '0a1b2c3d');
  const valuesOf = (block: string | null, option: string) =>
    [...(block ?? '').matchAll(new RegExp(`--${option} (\\S+)`, 'g'))].flatMap(([, list = '']) =>
      list.split(','),
    );
  const granted = (level: AccessLevel, readsLogs = false) =>
    valuesOf(setupBlock({ level, readsLogs, tokenId }), 'privs');

  it('grant only audit privileges for watching', () => {
    assert.deepEqual([...new Set(granted('watch').map((name) => name.split('.').at(-1)))], ['Audit']);
  });

  it('grant the released privileges for operating', () => {
    const released =
      `Datastore.AllocateSpace Datastore.AllocateTemplate SDN.Use Sys.AccessNetwork Sys.Console Sys.PowerMgmt
      VM.Allocate VM.Backup VM.Clone VM.Config.CDROM VM.Config.CPU VM.Config.Cloudinit VM.Config.Disk VM.Config.HWType
      VM.Config.Memory VM.Config.Network VM.Config.Options VM.Console VM.Migrate VM.PowerMgmt VM.Snapshot`.split(
        /\s+/,
      );
    assert.deepEqual(granted('operate').sort(), [...granted('watch'), ...released].sort());
  });

  it('grant what every operation and every guest setting needs, with full access', () => {
    const full = granted('full');
    const options = { storage: 'nas', pool: 'web', url: 'https://example.net/a.iso' };
    const required = [
      ...operationNames.flatMap((name) => requiredPrivileges(name, { vmid: null, node: null }, options)),
      ...Object.values(guestOptions)
        .flat()
        .filter(({ applies }) => applies !== 'creation'),
    ];
    assert.deepEqual(
      required.filter(({ privileges }) => !privileges.some((name) => full.includes(name))),
      [],
    );
  });

  it('allow reading logs at every level, but only on request', () => {
    for (const level of accessLevels)
      assert.deepEqual(
        granted(level, true).filter((name) => !granted(level).includes(name)),
        ['Sys.Syslog'],
      );
  });

  it('name a privilege of version 9 only in a command of its own', () => {
    for (const line of setupBlock({ level: 'full', readsLogs: true, tokenId }).split('\n'))
      if (/VM\.(?:Replicate|GuestAgent)/.test(line)) assert.equal(valuesOf(line, 'privs').length, 1);
  });

  /** Runs the block with a `pveum` that accepts a token only if `condition` holds, and returns what it prints. */
  function createToken(options: unknown, condition: string): string {
    const script = `date() { echo 1000; }
      pvesh() { echo '${JSON.stringify(options)}'; }
      pveum() { [ "$2" = token ] || return 0; if ${condition}; then echo "expires=$9"; else echo refused >&2; false; fi; }
      exec 2>&1
      ${setupBlock({ level: 'watch', readsLogs: false, tokenId })}`;
    return spawnSync('bash', [], { input: script, encoding: 'utf8' }).stdout.trim();
  }

  it('give the token an expiration date only if a policy requires one, and then the latest allowed', () => {
    const requiresDate = '[ "$8" = --expire ]';
    assert.deepEqual(
      [
        createToken({}, 'true'),
        createToken({ 'token-policy': { 'require-expiry': 1, 'default-to-max-lifetime': 1 } }, requiresDate),
        createToken(recordedData('/cluster/options'), requiresDate),
      ],
      ['expires=', 'expires=31537000', 'expires=7777000'],
    );
  });

  it("enforce unique VMIDs only on request, and keep the datacenter's range", () => {
    const run = (enforcesUniqueVmids: boolean, file: string) => {
      const block = setupBlock({ level: 'full', readsLogs: false, enforcesUniqueVmids, tokenId });
      const script = `pveum() { :; }; pvesh() { echo "$4"; }; file='${file}'
        ${block.replace('/etc/pve/datacenter.cfg', '<<< "$file"')}`;
      return spawnSync('bash', [], { input: script, encoding: 'utf8' }).stdout.trim();
    };
    assert.deepEqual(
      [run(false, ''), run(true, 'keyboard: de'), run(true, 'next-id: lower=200,unique=0,upper=300')],
      ['', 'unique=1,enforce=1', 'unique=1,enforce=1,lower=200,upper=300'],
    );
  });

  it("show Proxmox's error if no token is created", () => {
    assert.equal(createToken({}, 'false'), `refused\n${accessLevelMessages.tokenNotCreated()}`);
  });

  it('share no user and no role between two tokens', () => {
    const [first = [], second = []] = [tokenId, dedicatedTokenId('editor', 'ffffff')].map((id) =>
      valuesOf(setupBlock({ level: 'operate', readsLogs: true, tokenId: id }), '(?:users|roles)'),
    );
    assert.equal(new Set([...first, ...second]).size, 4);
  });

  it('withhold Sys.Modify from the path on which it would allow editing roles', () => {
    assert.match(
      grantBlock(tokenId, ['Sys.Modify']),
      /acl modify \/access --tokens \S+ --roles PVEAuditor\n.*Sys\.Modify/,
    );
  });

  it('create the token that the demo uses, also when they run twice', () => {
    for (const level of accessLevels) {
      const block = setupBlock({ level, readsLogs: true, tokenId });
      const created = new Pveum().paste(block + block, '9.2').permissionsOf(tokenId);
      assert.deepEqual(
        created.map(({ path, privileges }) => ({ path, privileges })),
        setupPrivileges({ level, readsLogs: true }),
      );
    }
  });

  it('create a simulated token that can only audit users and roles', () => {
    const block = setupBlock({ level: 'full', readsLogs: false, tokenId });
    const access = new AccessControl(null);
    const token = access.setToken(tokenId, new Pveum().paste(block, '8.4').permissionsOf(tokenId));
    const { hasPrivilege } = access.authenticate({ authorization: `PVEAPIToken=${token}` }, 'GET', 0);
    assert.deepEqual(
      [
        hasPrivilege('/', 'Sys.Modify'),
        hasPrivilege('/access', 'Sys.Modify'),
        hasPrivilege('/access/groups', 'Sys.Audit'),
      ],
      [true, false, true],
    );
  });

  it('add only the missing privileges, and only to dedicated tokens', () => {
    for (const id of [tokenId, 'proxbox@pve!a1'])
      assert.deepEqual(valuesOf(grantCommands([id], ['VM.Console']), 'privs'), ['VM.Console']);
    for (const id of ['ops@pve!a1', "proxbox@pve!a'b", 'proxbox@pve', 'proxbox-admin@pve!a1'])
      assert.equal(grantCommands([id], ['VM.Console']), null, id);
  });
});
