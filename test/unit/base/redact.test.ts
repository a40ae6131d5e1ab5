import assert from 'node:assert/strict';
import { redactData, redactText } from '../../../src/base/redact.ts';

const secret = '4b2f7c11-0d5e-4f7a-9a6e-2f1c7b9e8d33';

describe('redaction', () => {
  for (const text of [
    `Authorization: PVEAPIToken=ops@pve!console=${secret}`,
    `token ops@pve!console=${secret} was refused`,
    `GET https://pve1:8006/console?ticket=${secret}&vmid=105`,
    `api_key=${secret}; next`,
    `curl -u ops:${secret} https://example.invalid`,
    `Bearer ${secret}`,
    `https://ops:${secret}@pve1:8006/`,
    `password=${secret}`,
    `X-Proxbox-API-Key: ${secret}`,
    `{"api_key":"${secret}","x":1}`,
    `{"api_key" : "with \\" quote ${secret}"}`,
    `{'password': '${secret}'}`,
    `password: ${secret}`,
    `cipassword: ${secret}, next`,
    `Authorization: Token ${secret}`,
    `authorization: ${secret}`,
    `"Authorization": "Token ${secret}"`,
    `Cookie: a=1; PVEAuthCookie=${secret}; b=${secret}`,
    `token: ${secret}`,
    `passphrase: ${secret}`,
    `passphrase: correct horse, ${secret}`,
    `password=correct horse ${secret} user=root`,
    `PSK: ${secret}`,
    `recovery key: ${secret}`,
    `pwd=${secret}`,
    `pwd: ${secret}`,
    `otp: ${secret}`,
    `ssh_key: ssh-ed25519 ${secret}`,
    `password="two words ${secret}"`,
    `Authorization: Basic ${btoa(`root@pam:${secret}`)}`.replace('Authorization: ', 'sent '),
    `ops@example.net@pve!console=${secret}`,
    `-----BEGIN PRIVATE KEY-----\n${secret}`,
  ])
    it(`removes the secret from "${text.replace(secret, '…').replace('\n', ' ')}"`, () => {
      assert.ok(!redactText(text).includes(secret), redactText(text));
      assert.match(redactText(text), /redacted/);
      assert.ok(!JSON.stringify(redactData({ nested: [{ text }] })).includes(secret));
    });

  it('keeps the text around a secret', () => {
    assert.equal(
      redactText(`GET /console?ticket=${secret}&vmid=105 with ops@pve!console=${secret}`),
      'GET /console?ticket=[redacted]&vmid=105 with ops@pve!console=[redacted]',
    );
  });

  it('drops text beyond the search limit', () => {
    const text = redactText(`${'a@'.repeat(3_000_000)} password=${secret}`);
    assert.ok(!text.includes(secret));
    assert.ok(text.endsWith('…'));
  });

  it('leaves ordinary words and numbers unchanged', () => {
    for (const text of [
      'key refused by prod; expected=3 votes=2, node pve1 (ticket expired), 401 no ticket',
      'invalid token: expired',
      'password: value must have a minimum length of 5',
      'cannot read the secret: permission denied',
      'Last login: Tuesday',
      'no ticket: permission denied (403)',
      'clusters[0].endpoints[0].tokenEnv: environment variable LAB_TOKEN is not set',
      'clusters[0].endpoints[0].token: expected a token of another form',
      'apiKeys[0].key: too short',
      'unable to parse basic configuration of net0',
      'Basic Authentication is off; basic settings, BASIC INFORMATION',
      'Bearer token is missing',
      'keyboard=de, bypass=1',
    ])
      assert.equal(redactText(text), text);
  });
});
