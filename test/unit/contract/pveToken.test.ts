import assert from 'node:assert/strict';
import { formatPveToken, isPveTokenId, parsePveToken } from '../../../src/contract/config/pveToken.ts';

const secret = '11111111-2222-3333-4444-555555555555';

describe('a Proxmox API token', () => {
  it('is split at the start of its secret, whatever the user name contains', () => {
    for (const id of [
      'root@pam!console',
      'jane.doe@example.com@entra!console',
      'a=b@pve!x',
      'ops@pve!read-only',
    ])
      assert.deepEqual(parsePveToken(`${id}=${secret}`), { id, secret });
  });

  it('is accepted with quotes, whitespace or the header name', () => {
    const token = `root@pam!console=${secret}`;
    for (const text of [
      ` ${token}\n`,
      `"${token}"`,
      `'${token}'`,
      `PVEAPIToken=${token}`,
      `Authorization: PVEAPIToken=${token}`,
    ])
      assert.equal(formatPveToken(parsePveToken(text) ?? { id: '', secret: '' }), token, text);
  });

  it('is rejected without a realm, name or secret', () => {
    for (const text of [
      'root@pam!console',
      'root!console=x',
      'root@pam=x',
      'root@pam!console=',
      `root@pam!a b=${secret}`,
    ])
      assert.equal(parsePveToken(text), null, text);
  });

  it('has an ID with a user, realm and name', () => {
    for (const id of ['root@pam!console', 'jane.doe@example.com@entra!console'])
      assert.equal(isPveTokenId(id), true, id);
    for (const id of ['root@pam', 'root!console', '@pam!console', 'root@pam!', `root@pam!console=${secret}`])
      assert.equal(isPveTokenId(id), false, id);
  });
});
