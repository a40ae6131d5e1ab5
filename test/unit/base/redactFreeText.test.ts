import assert from 'node:assert/strict';
import { redactText } from '../../../src/base/redact.ts';
import { redactFreeText, restoreRedacted } from '../../../src/base/redactFreeText.ts';

describe('redacting text from Proxmox', () => {
  const options = [
    'pct create 200 --password hunter2 --cores 2',
    'update VM 100: -cipassword hunter2 -cores 2',
    "qm set 100 --cipassword 'my hunter2' --cores 2",
    "command '/bin/tool' '--api-key' 'hunter2' '--cores 2' failed",
    'tool --db-pass\thunter2;hunter2 --cores 2',
    'tool --token=hunter2 --cores 2',
  ];
  for (const line of options)
    it(`removes the value of the option in ${JSON.stringify(line)}`, () => {
      const redacted = redactText(line);
      assert.doesNotMatch(redacted, /hunter2/);
      assert.match(redacted, /-cores 2/);
      assert.equal(redactText(redacted), redacted);
    });

  const notes = [
    'root password: hunter2',
    '**Password:** hunter2',
    '**Password**: `hunter2`',
    'Password:\nhunter2',
    '| root password | hunter2 |',
    'token: hunter',
    'password: correct hunter2, battery "hunter2"',
    'password: [redacted] hunter2',
    'password: no hunter2',
    'token = correct hunter2',
    'PSK: correct hunter2',
    'Recovery key: 1234 hunter2',
    'API key: correct hunter2',
    'Login: root / hunter2',
    'Password for root: correct hunter2',
    '| Recovery key | 1234 hunter2 |',
    'Password for the admin user: correct hunter2',
    'LUKS key: correct hunter2',
    'API token for grafana: hunter2',
    'DB pass for nextcloud: hunter2',
    'Secret (TOTP): hunter2',
    'Service | Password\n--- | ---\nwiki | hunter2',
    'WiFi key: correct hunter2',
    'Tailscale auth key: tskey-hunter2',
    'password: too long to guess hunter2',
    '| Service | Password | User |\n| --- | --- | --- |\n| wiki | hunter2 | ops |\n| db | a hunter2 | ops |',
    'password=abc;hunter2',
    'https://admin:hunter2@example.net/',
    'root:$6$salt$hunter2hunter2',
  ];
  for (const text of notes)
    it(`removes the secret in ${JSON.stringify(text)}`, () => {
      const redacted = redactFreeText(`Wiki\n${text}\nOwner: ops`);
      assert.doesNotMatch(redacted, /hunter/);
      assert.match(redacted, /^Wiki\n.*\nOwner: ops$/s);
      assert.equal(redactFreeText(redacted), redacted);
    });

  it('leaves text without secrets as it is', () => {
    for (const text of [
      'PostgreSQL 16 to 17',
      'one-time-password login, see **Owner:** ops',
      'tool --password-file /etc/pw --passthrough on',
      'tool --password --verbose',
      '| Owner | ops |',
      '| Service | Login | Port |\n| --- | --- | --- |\n| wiki | ops | 80 |',
      'password: too short (minimum 8)',
      'invalid token: expired',
      'PasswordAuthentication: no',
      'Login: https://wiki.example/',
      'Primary key: id, and the error code: 5',
    ])
      assert.equal(redactFreeText(text), text);
  });
});

describe('restoring a redacted text', () => {
  const stored = 'Wiki\npassword: hunter2\nOwner: ops\n';
  const shown = redactFreeText(stored);

  it('returns the original for the unchanged copy', () => {
    assert.equal(restoreRedacted(shown.trim(), stored), stored);
  });

  it('keeps the secret when other lines change', () => {
    assert.equal(
      restoreRedacted(`New\n${shown.replace('ops', 'dev')}`, stored),
      `New\n${stored.replace('ops', 'dev')}`,
    );
  });

  it('rejects a placeholder that it cannot match to one original line', () => {
    assert.equal(restoreRedacted(shown.replace('password', 'old password'), stored), null);
    assert.equal(restoreRedacted('pw=[redacted]', 'pw=first\npw=second'), null);
  });

  it('accepts a text that replaces or removes the secret', () => {
    for (const sent of ['password: other', '']) assert.equal(restoreRedacted(sent, stored), sent);
  });

  it('rejects a placeholder in a text that has no secret to restore', () => {
    for (const other of ['Wiki', null]) assert.equal(restoreRedacted(shown, other), null);
  });

  it('keeps a placeholder that Proxmox already has', () => {
    assert.equal(restoreRedacted('see [redacted]\nNew', 'see [redacted]'), 'see [redacted]\nNew');
  });

  it('tells lines that look alike apart by their place, unless they have moved', () => {
    const two = 'web\npw: first one\ndb\npw: second one';
    const edit = (text: string) => text.replace('db', 'New\ndatabase');
    assert.equal(restoreRedacted(edit(redactFreeText(two)), two), edit(two));
    assert.equal(restoreRedacted('db\npw: [redacted]\nweb\npw: [redacted]', two), null);
  });
});
