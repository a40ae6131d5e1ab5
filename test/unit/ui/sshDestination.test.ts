import assert from 'node:assert/strict';
import { remoteAuthority } from '../../../src/extension/host/remoteAuthority.ts';
import {
  formatDestination,
  parseDestination,
  reachableAddresses,
  sshArguments,
} from '../../../src/ui/ssh/sshDestination.ts';

const unsafe = [
  '',
  '-oProxyCommand=x',
  '-l@web',
  'me@-x',
  'a b',
  'a;b',
  '$(id)',
  '`id`@web',
  'web\n',
  '192.0.2.1\n',
  '2001:db8::1%x',
  '@web',
  'web:0',
  'web:65536',
  'ssh://web',
];

describe('an SSH destination', () => {
  it('becomes a port and one argument', () => {
    for (const [text, args] of Object.entries({
      My_host: ['My_host'],
      'me@example.com@web:2222': ['-p', '2222', 'me@example.com@web'],
      'me@2001:db8::22': ['me@2001:db8::22'],
      '[2001:db8::1]:22': ['-p', '22', '2001:db8::1'],
    })) {
      const destination = parseDestination(text) ?? assert.fail(text);
      assert.deepEqual([formatDestination(destination), sshArguments(destination)], [text, args]);
    }
  });

  it('is refused if ssh or a shell would interpret it', () => {
    assert.deepEqual(unsafe.filter(parseDestination), []);
  });

  it('is suggested only for an address that can lead to the guest', () => {
    const local = [
      '127.0.0.1/8',
      '0.0.0.0',
      '169.254.3.4',
      '224.0.0.1',
      '::1',
      '0:0:0:0:0:0:0:1',
      '::ffff:7f00:1',
      'FE80::1/64',
      'localhost',
    ];
    assert.deepEqual(reachableAddresses([...unsafe, ...local, 'FD00::5/64', '192.0.2.5/24']), [
      '192.0.2.5',
      'fd00::5',
    ]);
  });

  it('keeps its user, port and capitals in a remote window', () => {
    assert.equal(remoteAuthority({ host: 'web', user: 'ops' }), 'ssh-remote+ops@web');
    const [, hex = ''] = remoteAuthority({ host: 'Web', user: 'ops', port: 2222 }).split('+');
    assert.deepEqual(JSON.parse(Buffer.from(hex, 'hex').toString()), {
      hostName: 'Web',
      user: 'ops',
      port: 2222,
    });
  });
});
