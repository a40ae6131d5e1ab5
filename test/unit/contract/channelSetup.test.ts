import assert from 'node:assert/strict';
import { buildChannel, withInlineSecrets } from '../../../src/contract/config/channelSetup.ts';

describe('the URL of a mail server', () => {
  async function smtpOf(url: string) {
    const channel = withInlineSecrets(
      await buildChannel('email', async (field, parse) =>
        parse(field === 'smtpUrl' ? url : 'ops@example.net'),
      ),
    );
    return channel.type === 'email' ? channel.smtp : null;
  }

  it('gives the host, port, security and login', async () => {
    assert.deepEqual(await smtpOf('SMTPS://[::1]:465/'), { host: '::1', port: 465, security: 'tls' });
    assert.deepEqual(await smtpOf('smtp://me@example.net:p%23s:s@büro.example'), {
      host: 'büro.example',
      username: 'me@example.net',
      password: 'p#s:s',
    });
  });

  it('is rejected if a part is missing, invalid or would be ignored', async () => {
    await assert.rejects(smtpOf('https://mail'));
    for (const rest of [
      '',
      'me@mail',
      'mail:70000',
      'mail/path',
      'me:12#ss@mail',
      'me:%zz@mail',
      'me:a%0Ab@mail',
    ])
      await assert.rejects(smtpOf(`smtp://${rest}`), rest);
  });
});
