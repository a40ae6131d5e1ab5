import assert from 'node:assert/strict';
import { parseZfsPoolDetails, readFailedZfsDevices } from '../../../src/pve/nodeDisks.ts';

describe('the redundancy of a ZFS pool', () => {
  const good = { name: '/dev/sda', state: 'ONLINE' };
  const bad = { name: '/dev/sdb', state: 'DEGRADED' };
  const group = (name: string, ...children: object[]) => ({ name, children });
  for (const [title, section, expected] of [
    ['a failing disk in a stripe', group('tank', good, bad), true],
    ['two failing disks in RAIDZ1', group('tank', group('raidz1-0', bad, bad, good)), true],
    ['two failing disks in RAIDZ2', group('tank', group('raidz2-0', bad, bad, good, good)), false],
    [
      'a mirror with a working spare',
      group('tank', group('mirror-0', bad, group('spare-1', bad, good))),
      false,
    ],
    ['a failing special mirror', group('special', group('mirror-1', bad, bad)), true],
    ['a failing log device', group('logs', bad), false],
  ] as const)
    it(`is ${expected ? 'exceeded' : 'not exceeded'} by ${title}`, () => {
      assert.equal(parseZfsPoolDetails(group('tank', section)).isRedundancyExceeded, expected);
    });
});

describe('the failed members of a ZFS pool', () => {
  it('are its failed devices at any depth, without groups and spares', () => {
    const spare = [
      { name: '9184467440737095516', state: 'UNAVAIL', msg: 'was /dev/sdb1' },
      { name: '/dev/sde1', state: 'ONLINE', msg: '(resilvering)' },
    ];
    const mirror = [
      { name: '/dev/sda1', state: 'ONLINE' },
      { name: 'spare-1', state: 'DEGRADED', children: spare },
    ];
    const children = [
      {
        name: 'tank',
        state: 'DEGRADED',
        children: [{ name: 'mirror-0', state: 'DEGRADED', children: mirror }],
      },
      { name: 'logs', msg: '', children: [{ name: '/dev/sdc1', state: 'FAULTED', msg: 'too many errors' }] },
      { name: 'spares', children: [{ name: '/dev/sde1', state: 'INUSE' }] },
    ];
    assert.deepEqual(readFailedZfsDevices({ name: 'tank', state: 'DEGRADED', children }), [
      { name: '/dev/sdb1', state: 'UNAVAIL' },
      { name: '/dev/sdc1', state: 'FAULTED' },
    ]);
  });

  it('are found next to invalid entries', () => {
    const devices = [null, { state: 'FAULTED' }, { name: '/dev/sda1', state: 'REMOVED', children: 7 }];
    assert.deepEqual(
      readFailedZfsDevices({ name: 'tank', children: [3, { name: 'tank', children: devices }] }),
      [{ name: '/dev/sda1', state: 'REMOVED' }],
    );
  });

  it('are empty for a response without devices', () => {
    for (const data of [null, 'text', [], { name: 'tank', children: [{ name: 'tank', state: 'FAULTED' }] }])
      assert.deepEqual(readFailedZfsDevices(data), []);
  });
});
