import { scrub, scrubText } from '../../../src/aggregator/audit/scrub.ts';
import { inspectUserData } from '../../../src/aggregator/changes/guest/cloudInit.ts';
import { redactText } from '../../../src/base/redact.ts';
import { htmlTitle } from '../../../src/http/html.ts';
import { readableConfig } from '../../../src/pve/guestDetail.ts';
import { assertGrowsWithSize } from '../../support/growth.ts';

/** Beginnings of what the patterns look for, over and over, and long runs without a blank. */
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
];

describe('the cost of a text from outside', () => {
  const readers: Readonly<Record<string, (text: string) => unknown>> = {
    'the log': redactText,
    'the journal': (text) => scrubText(text),
    'a page of a guest': (text) => readableConfig({ description: text }),
    'a page that answers instead of Proxmox': htmlTitle,
  };
  for (const [where, read] of Object.entries(readers))
    it(`grows no faster than its length in ${where}`, () => {
      for (const piece of pieces)
        assertGrowsWithSize(JSON.stringify(piece), (size) =>
          read(piece.repeat(Math.ceil(size / piece.length))),
        );
    }).timeout(60_000);

  it('grows no faster than the number of secrets that an entry of the journal holds', () => {
    assertGrowsWithSize('secrets', (size) => {
      const secrets = Array.from({ length: size / 20 }, (_, index) => `secret-${index}-of-many`);
      scrub({ passwords: secrets, notes: secrets.join(' ') });
    });
  }).timeout(60_000);

  it('grows no faster than the number of keys of a cloud-config', () => {
    assertGrowsWithSize(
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
    it(`grows no faster than a cloud-config of ${JSON.stringify(piece)} over and over`, () => {
      assertGrowsWithSize('levels', (size) => {
        inspectUserData({ user_data: piece.repeat(size / piece.length) });
      });
    }).timeout(60_000);
});
