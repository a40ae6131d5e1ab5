import assert from 'node:assert/strict';
import { sshCommand } from '../../../src/ui/operations/sshCommand.ts';

const args = ['qm', 'unlock', '101'];
const unsafe = [
  'edge-01; echo hi\n#',
  'pve1\n',
  'pve1\r',
  '-oProxyCommand=x',
  '$(id)',
  '`id`',
  'a b',
  'a|b',
  '::1;id',
  '::1%x',
  '',
  'pvé',
];

describe('an ssh command for a node', () => {
  it("uses the node's address, and its name only if there is none", () => {
    for (const ip of ['192.0.2.11', '2001:db8::11'])
      assert.equal(sshCommand({ name: 'pve1', ip }, args), `ssh root@${ip} qm unlock 101`);
    assert.equal(sshCommand({ name: 'pve1', ip: null }, args), 'ssh root@pve1 qm unlock 101');
  });

  it('ignores an address that is not valid', () => {
    for (const ip of [...unsafe, '192.0.2.11\n', '192.0.2.11 id'])
      assert.equal(sshCommand({ name: 'pve1', ip }, args), 'ssh root@pve1 qm unlock 101', ip);
  });

  it('is refused for a name or an argument that a shell would interpret', () => {
    for (const text of unsafe) {
      assert.equal(sshCommand({ name: text, ip: '192.0.2.11' }, args), null, text);
      assert.equal(sshCommand({ name: 'pve1', ip: null }, ['qm', 'unlock', text]), null, text);
    }
  });
});
