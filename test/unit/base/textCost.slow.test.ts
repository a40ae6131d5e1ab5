import { inspectUserData } from '../../../src/aggregator/changes/checks/settings/cloudInit.ts';
import { scrub, scrubText } from '../../../src/aggregator/store/audit/scrub.ts';
import { redactText } from '../../../src/base/redact.ts';
import { htmlTitle } from '../../../src/http/html.ts';
import { redactedConfig } from '../../../src/pve/guestDetail.ts';
import { assertLinearTime } from '../../support/linearTime.ts';

/** Pattern prefixes that are repeated to provoke backtracking, and long runs without whitespace. */
const pieces = [
  'token-',
  'passw-',
  'a',
  'aB3/',
  '0-',
  'key=',
  'token:',
  'token: ',
  'password:"\\',
  `password:'"`,
  'a@b!',
  'a@',
  '://',
  'basic ',
  'Basic abcd',
  'authorization ',
  'cookie:\n',
  '-----BEGIN ',
  '-----BEGIN PRIVATE KEY-----',
  'PVE:',
  'secret,',
  '- ',
  '\n',
  ' ',
  '<title',
  '$6$',
  '--password ',
  `-pw '"`,
  '|a b ',
  '[redacted],',
  'password=a ',
  'pw: expired ',
  'pw: expired (',
  'login: http://',
  'recovery key ',
  'password (',
  'password for a:',
];

describe('the time to process untrusted text', () => {
  const readers: Readonly<Record<string, (text: string) => unknown>> = {
    'the log': redactText,
    'the audit log': (text) => scrubText(text),
    "a guest's page": (text) => redactedConfig({ description: text }),
    'an HTML error page': htmlTitle,
  };
  for (const [where, read] of Object.entries(readers))
    it(`is linear in its length for ${where}`, () => {
      for (const piece of pieces)
        assertLinearTime(JSON.stringify(piece), (size) => read(piece.repeat(Math.ceil(size / piece.length))));
    }).timeout(60_000);

  it('is linear in the number of secrets in an audit entry', () => {
    assertLinearTime('secrets', (size) => {
      const secrets = Array.from({ length: size / 20 }, (_, index) => `secret-${index}-of-many`);
      scrub({ passwords: secrets, notes: secrets.join(' ') });
    });
  }).timeout(60_000);

  it('is linear in the number of cloud-config keys', () => {
    assertLinearTime(
      'keys',
      (size) => {
        inspectUserData({
          user_data: Array.from({ length: size / 10 }, (_, index) => `k${index}: 1`).join('\n'),
        });
      },
      1_000,
    );
  }).timeout(60_000);

  for (const piece of ['[', '{a: ', '- ', '- ['])
    it(`is linear for a cloud-config that repeats ${JSON.stringify(piece)}`, () => {
      assertLinearTime('levels', (size) => {
        inspectUserData({ user_data: piece.repeat(size / piece.length) });
      });
    }).timeout(60_000);
});
