import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { pathToFileURL } from 'node:url';
import { anchorOf, writeManual } from '../../../scripts/lib/manual.mjs';
import { referencePages } from '../../../scripts/lib/referencePages.ts';
import { parseManualPage } from '../../../src/contract/manualPage.ts';
import { procedures } from '../../../src/domain/alarms/procedures.ts';

const root = new URL('../../../', import.meta.url);
const link = /\]\((?!https?:|command:)([^)]+)\)/g;

describe('the manual', () => {
  it('has current reference pages', async () => {
    for (const [file, text] of await referencePages())
      assert.equal(readFileSync(file, 'utf8'), text, 'Run: npm run reference');
  });

  it('links only to files and headings that exist', () => {
    const broken = findInPages(link, (target, page) => isBroken(new URL(target, page)));
    assert.deepEqual(broken, []);
  });

  it('has the section that each alarm links to, and documents that alarm', () => {
    for (const [kind, reference] of procedures) {
      const { file, anchor } = parseManualPage(reference);
      assert.ok(
        reference.startsWith(file) && !isBroken(new URL(`docs/${file}.md#${anchor}`, root)),
        reference,
      );
      assert.ok(read('docs/reference/alarms.md').includes(`\`${kind}\``), kind);
    }
  });

  it('is linked from the alarms of a host that is unreachable or has been reinstalled', () => {
    for (const kind of ['unreachable', 'connection', 'guestsLost']) assert.ok(procedures.has(kind), kind);
  });

  it('has every linked page, heading and picture in a package', () => {
    const folder = mkdtempSync(`${tmpdir()}/proxbox-manual-`);
    try {
      writeManual(folder);
      const pages = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) =>
        name.endsWith('.html'),
      );
      const links = pages.flatMap((name) =>
        [
          ...readFileSync(`${folder}/${name}`, 'utf8').matchAll(/(?:href|src)="(?!https?:|mailto:)([^"]+)"/g),
        ].map(([, target = '']) => new URL(target, pathToFileURL(`${folder}/${name}`))),
      );
      assert.ok(links.length > pages.length);
      const broken = links.filter(
        (url) =>
          !existsSync(url) ||
          (url.hash !== '' && !readFileSync(url, 'utf8').includes(`id="${url.hash.slice(1)}"`)),
      );
      assert.deepEqual(broken.map(String), []);
      // The editor's preview cannot load a picture from outside the page's folder.
      const hasOuterPicture = (name: string) =>
        readFileSync(`${folder}/${name}`, 'utf8').includes('<img src="../');
      assert.deepEqual(pages.filter(hasOuterPicture), []);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

  it('lists every page in its index', () => {
    const listed = [...read('docs/README.md').matchAll(link)].map(([, target]) => `docs/${target}`);
    const unlisted = listFolder('docs').filter((page) => page.endsWith('.md') && !listed.includes(page));
    // The systemd units of 0.2.0 and 0.3.0 name the two redirects.
    assert.deepEqual(unlisted.sort(), ['docs/README.md', 'docs/aggregator.md', 'docs/netbox.md']);
  });

  it('has no comment as the text of a link', () => {
    assert.deepEqual(
      findInPages(/\[([^\]]+)\]\(/g, (text) => text.includes('-->')),
      [],
    );
  });

  it('quotes only messages of the product for troubleshooting', () => {
    const messages = listFolder('test/wording').map(read).join('').replaceAll(/<\w+>/g, '…');
    const quotes = [...read('docs/admin/troubleshooting.md').matchAll(/"(.+?)"/g)].map(
      ([, text = '']) => text,
    );
    assert.notEqual(quotes.length, 0);
    assert.deepEqual(
      quotes.filter((text) => !messages.includes(text)),
      [],
    );
  });

  it('names only source paths that exist', () => {
    const paths = ['src', 'test', 'scripts', 'webview', 'deploy'].flatMap(listFolder);
    const missing = findInPages(
      /`((?:src|test|scripts|deploy)\/[\w./-]*\w|\w[\w./]*\.ts)\/?`/g,
      (name) => !paths.some((path) => `/${path}`.endsWith(`/${name}`)),
    );
    assert.deepEqual(missing, []);
  });
});

function read(file: string): string {
  return readFileSync(new URL(file, root), 'utf8');
}

function isBroken(url: URL): boolean {
  return !existsSync(url) || (url.hash !== '' && !anchorsOf(url).includes(url.hash.slice(1)));
}

function listFolder(folder: string): string[] {
  return readdirSync(new URL(folder, root), { recursive: true, encoding: 'utf8' }).map(
    (name) => `${folder}/${name.replaceAll('\\', '/')}`,
  );
}

/** Returns the page and the first group of each match that is wrong. */
function findInPages(pattern: RegExp, isWrong: (text: string, page: URL) => boolean): string[] {
  const pages = [...readdirSync(root), ...listFolder('docs')].filter((name) => name.endsWith('.md'));
  return pages.flatMap((page) => {
    const url = new URL(page, root);
    return [...readFileSync(url, 'utf8').matchAll(pattern)]
      .filter(([, text = '']) => isWrong(text, url))
      .map(([, text]) => `${page}: ${text}`);
  });
}

function anchorsOf(page: URL): string[] {
  return [...readFileSync(page, 'utf8').matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) => anchorOf(heading));
}
