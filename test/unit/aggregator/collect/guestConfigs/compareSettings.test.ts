import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import {
  compareSettings,
  redactSetting,
} from '../../../../../src/aggregator/collect/guestConfigs/compareSettings.ts';
import { parseConfigLogLine } from '../../../../../src/pve/configLog.ts';
import { parseGuestConfig } from '../../../../../src/pve/guestConfig.ts';
import { pveClusterLogRow } from '../../../../../src/pve/tasks.ts';

const recording = JSON.parse(
  readFileSync(new URL('../../../../support/fixtures/configChanges.json', import.meta.url), 'utf8'),
);

const parseLines = (rows: readonly unknown[]) =>
  rows.flatMap((row) => parseConfigLogLine(pveClusterLogRow.parse(row)) ?? []);

function compareRecorded(guest: 'vm' | 'container', vmid: number) {
  const [before = {}, after = {}] = [recording[guest].before, recording[guest].after].map((config) =>
    Object.fromEntries(
      Object.entries(parseGuestConfig(config).values).map(([key, value]) => [key, redactSetting(key, value)]),
    ),
  );
  const lines = parseLines(recording.log.toReversed()).filter((line) => line.vmid === vmid);
  return compareSettings(before, after, lines, []);
}

const linesOf = (...updates: readonly (readonly [user: string, parameters: string])[]) =>
  parseLines(
    updates.map(([user, text], uid) => ({ uid, user, time: 1, node: 'pve1', msg: `update VM 100: ${text}` })),
  );

describe('changed settings', () => {
  it('of a real VM are attributed to the users in the cluster log, without secrets', () => {
    const { logged, unexplained } = compareRecorded('vm', 500);
    assert.deepEqual(
      logged.map(({ line, settings, isApplied }) => [
        line.user,
        settings.map(({ key }) => key).join(),
        isApplied,
      ]),
      [
        ['dba@pve', 'memory,net1,onboot', true],
        // Proxmox removed the drive from the boot order as part of this request.
        ['root@pam', 'cipassword,ide0,description,scsi1,tags,boot', true],
        ['dba@pve', 'scsi2', false],
      ],
    );
    assert.deepEqual(logged[0]?.settings[0], { key: 'memory', before: '64', after: '96' });
    assert.deepEqual(unexplained, []);
    assert.doesNotMatch(JSON.stringify(logged.map(({ settings }) => settings)), /hunter2x/);
  });

  it('of a real container have a user only if a volume was resized', () => {
    const { logged, unexplained } = compareRecorded('container', 501);
    assert.deepEqual(
      logged.map(({ line, settings }) => [line.user, settings[0]?.key]),
      [['dba@pve', 'rootfs']],
    );
    assert.deepEqual(unexplained, [{ key: 'memory', before: '64', after: '96' }]);
  });

  it('are not attributed to a user who requested another value', () => {
    const result = compareSettings({ memory: '1' }, { memory: '3' }, linesOf(['a@pve', '-memory 2']), []);
    assert.deepEqual(
      [result.logged[0]?.isApplied, result.unexplained, result.isSettled],
      [false, [{ key: 'memory', before: '1', after: '3' }], false],
    );
  });

  it('keep the order of successive requests', () => {
    const lines = linesOf(['a@pve', '-memory 2'], ['b@pve', '-memory 3']);
    const { logged } = compareSettings({ memory: '1' }, { memory: '3' }, lines, []);
    assert.deepEqual(
      logged.map(({ line, settings }) => [line.user, settings[0]?.before, settings[0]?.after]),
      [
        ['a@pve', '1', '2'],
        ['b@pve', '2', '3'],
      ],
    );
  });

  it("are left to the journal only if the aggregator's token made them", () => {
    const own = [{ id: 'own', key: 'memory', after: '2', users: ['proxbox@pve!a'] }];
    const loggedCount = (user: string): number =>
      compareSettings({ memory: '1' }, { memory: '2' }, linesOf([user, '-memory 2']), own).logged.length;
    assert.deepEqual([loggedCount('proxbox@pve!a'), loggedCount('root@pam')], [0, 1]);
  });

  it('have no old value before the first read', () => {
    const { logged } = compareSettings(null, { cores: '4' }, linesOf(['a@pve', '-cores 4']), []);
    assert.deepEqual(logged[0]?.settings, [{ key: 'cores', after: '4' }]);
  });

  const disk = 'tank:vm-100-disk-0';
  for (const [sent, stored, isApplied] of [
    ['tank:32,iothread=on,ssd=on', `${disk},iothread=1,size=32G,ssd=1`, true],
    [`${disk},backup=0,discard=on,iothread=on`, `${disk},backup=0,discard=on,iothread=1,size=8G`, true],
    [`${disk},replicate=no`, `${disk},replicate=0,size=8G`, true],
    ['local:iso/b.iso,media=cdrom,size=600M', 'local:iso/b.iso,media=cdrom,size=4G', true],
    [`${disk},replicate=no`, `${disk},replicate=1`, false],
  ] as const)
    it(`${isApplied ? 'match' : 'do not match'} the web interface's ${sent} with ${stored}`, () => {
      const { logged, unexplained } = compareSettings(
        {},
        { scsi1: stored },
        linesOf(['a@pve', `-scsi1 ${sent}`]),
        [],
      );
      assert.equal(logged[0]?.isApplied, isApplied);
      assert.equal(unexplained.length, isApplied ? 0 : 1);
    });
});
