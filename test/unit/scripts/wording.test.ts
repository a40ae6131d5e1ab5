import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { type Catalog, loadCatalogs, snapshotDir, wordingSnapshots } from '../../../scripts/lib/userTexts.ts';
import { scrubText } from '../../../src/aggregator/store/audit/scrub.ts';
import { parseTemplate } from '../../../src/base/messageCatalog.ts';

describe('the message catalogs', () => {
  let catalogs: Catalog[];
  before(async () => {
    catalogs = await loadCatalogs();
  });
  const messages = () => catalogs.flatMap((catalog) => catalog.messages);

  it('match the wording snapshots', () => {
    const snapshots = wordingSnapshots(catalogs);
    const hint = 'Review the changed wording, then run: npm run texts -- --update';
    assert.deepEqual(readdirSync(snapshotDir).sort(), [...snapshots.keys()].sort(), hint);
    for (const [name, content] of snapshots)
      assert.equal(content, readFileSync(path.join(snapshotDir, name), 'utf8'), hint);
  });

  it('use each code once', () => {
    const codes = messages()
      .map(({ code }) => code)
      .sort();
    assert.deepEqual(
      codes.filter((code, index) => code === codes[index + 1]),
      [],
    );
  });

  it('leave the naming of guests to guestLabel', () => {
    const offenders = messages().filter(({ template }) =>
      /(?<![\w-])(?:guest|VM|CT) \{vmid\}/i.test(template),
    );
    assert.deepEqual(
      offenders.map(({ code }) => code),
      [],
    );
  });

  it('never advise deleting the configuration file of a guest', () => {
    const offenders = messages().filter(
      ({ template }) =>
        /\/etc\/pve\/(?:nodes|qemu-server|lxc)|guest.*configuration file|configuration file.*guest/i.test(
          template,
        ) && /\b(?:delete|remove|rm)\b/i.test(template),
    );
    assert.deepEqual(
      offenders.map(({ code }) => code),
      [],
    );
  });

  it('name a safe prefix wherever they advise a new name for a volume', () => {
    const offenders = messages().filter(
      ({ template }) =>
        /\bvolumes?\b.*\b(?:rename|new names?)\b/i.test(template) && !template.includes('rescue-'),
    );
    assert.deepEqual(
      offenders.map(({ code }) => code),
      [],
    );
  });

  it('contain nothing that is mistaken for a secret', () => {
    // The texts about the set-up show the formats of credentials, and are not stored.
    const texts = messages()
      .map(({ template }) => template)
      .filter((text) => !/user@realm!tokenid|user:password@|^secretsFile:/.test(text));
    assert.deepEqual(
      texts.filter((text) => scrubText(text) !== text),
      [],
    );
  });

  it('label missing data only as being checked or as not checked', () => {
    const synonyms =
      /^(?:\{count\} )?(?:\?|unknown|uncertain|no data|loading[^{]*…|(?:\w+ )*(?:data|status) (?:incomplete|unavailable)|(?:\w+ )?(?:not|never) (?:loaded|polled|recorded|reported|run)(?: yet)?)$/i;
    const offenders = messages().filter(
      ({ code, template }) => synonyms.test(template) && !code.startsWith('cliRecord.'),
    );
    assert.deepEqual(
      offenders.map(({ code }) => code),
      [],
    );
  });

  it('contain no malformed placeholder', () => {
    const malformed = messages().filter(({ template }) =>
      parseTemplate(template).some((part) => typeof part === 'string' && /[{}]/.test(part)),
    );
    assert.deepEqual(
      malformed.map(({ code }) => code),
      [],
    );
  });
});
