import assert from 'node:assert/strict';
import { CredentialVault } from '../../../../src/aggregator/identity/credentialVault.ts';
import { hostOf, originOf } from '../../../../src/aggregator/plugin/endpointAddress.ts';
import { credentialOf } from '../../../../src/aggregator/plugin/pveCredential.ts';

describe('credentials that NetBox sends', () => {
  const vault = new CredentialVault('a-key-that-is-in-the-configuration-alone');

  it('can be decrypted only with the same key and scope', () => {
    const sealed = vault.seal('a secret', 'root@pam pve1:8006');
    assert.equal(vault.open(sealed, 'root@pam pve1:8006'), 'a secret');
    assert.equal(vault.open(sealed, 'root@pam elsewhere:8006'), null);
    assert.equal(new CredentialVault('another-key').open(sealed, 'root@pam pve1:8006'), null);
    assert.notEqual(vault.seal('a secret', 'x'), vault.seal('a secret', 'x'));
    for (const damaged of ['', 'AAAA', `${sealed.slice(0, -8)}AAAAAAA=`])
      assert.equal(vault.open(damaged, 'root@pam pve1:8006'), null);
  });

  it('are an API token if it is complete, or else a password', () => {
    const token = { token_name: 'netbox', token_value: 'uuid' };
    assert.deepEqual(credentialOf('root@pam', { ...token, password: 'x' }), {
      kind: 'token',
      token: 'root@pam!netbox=uuid',
    });
    assert.deepEqual(credentialOf('root@pam', { ...token, token_name: 'other@pve!netbox' }), {
      kind: 'token',
      token: 'other@pve!netbox=uuid',
    });
    assert.deepEqual(credentialOf('root@pam', { token_name: 'netbox', password: 'x' }), {
      kind: 'password',
      username: 'root@pam',
      password: 'x',
    });
    assert.equal(credentialOf('root', token), null);
    assert.equal(credentialOf('root@pam', { password: '' }), null);
  });
});

describe('the host of a registered endpoint', () => {
  const targets: [object, string | null][] = [
    [{ domain: 'PVE1.example.net', ip_address: '127.0.0.1' }, 'pve1.example.net'],
    [{ domain: '', ip_address: '192.0.2.11/24' }, '192.0.2.11'],
    [{ domain: null, ip_address: '2001:db8::1/64' }, '2001:db8::1'],
    [{ domain: 'pve1/../..', ip_address: '192.0.2.11' }, null],
    [{ domain: 'user@pve1' }, null],
    [{}, null],
  ];
  for (const [target, host] of targets)
    it(`is ${host ?? 'none'} for ${JSON.stringify(target)}`, () => {
      assert.equal(hostOf({ port: 8006, ...target }), host);
    });

  it('has brackets around an IPv6 address', () => {
    assert.equal(originOf('https', '2001:db8::1', 8006), 'https://[2001:db8::1]:8006');
    assert.equal(originOf('http', 'netbox.example.net', 80), 'http://netbox.example.net:80');
  });
});
