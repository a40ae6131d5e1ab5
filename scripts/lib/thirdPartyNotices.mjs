// Collects the license texts of the packages that esbuild bundled. It is JavaScript because Node 20 runs it.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';

/**
 * @typedef {object} Manifest
 * @property {string} name
 * @property {string} version
 * @property {string} [license]
 * @property {{ type: string }[]} [licenses]
 * @property {string | { name?: string }} [author]
 * @property {string | { url?: string }} [repository]
 */

export const noticesFileName = 'THIRD-PARTY-NOTICES.txt';

/** The licenses whose conditions a notice with a link to the unmodified source satisfies. */
const reviewedLicenses = new Set([
  '0BSD',
  'Apache-2.0',
  'BSD-2-Clause',
  'BSD-3-Clause',
  'CC-BY-4.0',
  'ISC',
  'MIT',
  'MIT-0',
  'MPL-2.0',
  'Unlicense',
]);

/** The MIT license without its copyright line, for packages that only declare it. */
const mitTerms = `Permission is hereby granted, free of charge, to any person obtaining a copy
of this software and associated documentation files (the "Software"), to deal
in the Software without restriction, including without limitation the rights
to use, copy, modify, merge, publish, distribute, sublicense, and/or sell
copies of the Software, and to permit persons to whom the Software is
furnished to do so, subject to the following conditions:

The above copyright notice and this permission notice shall be included in all
copies or substantial portions of the Software.

THE SOFTWARE IS PROVIDED "AS IS", WITHOUT WARRANTY OF ANY KIND, EXPRESS OR
IMPLIED, INCLUDING BUT NOT LIMITED TO THE WARRANTIES OF MERCHANTABILITY,
FITNESS FOR A PARTICULAR PURPOSE AND NONINFRINGEMENT. IN NO EVENT SHALL THE
AUTHORS OR COPYRIGHT HOLDERS BE LIABLE FOR ANY CLAIM, DAMAGES OR OTHER
LIABILITY, WHETHER IN AN ACTION OF CONTRACT, TORT OR OTHERWISE, ARISING FROM,
OUT OF OR IN CONNECTION WITH THE SOFTWARE OR THE USE OR OTHER DEALINGS IN THE
SOFTWARE.`;

const introduction = `Proxbox includes the third-party works below. The source code of each npm package is available
under its name and version. The simulator's VM screen uses X11's misc-fixed font, which is in the public domain.
`;

/**
 * Formats the notice of one work.
 * @param {{ name: string, version: string, license: string, source: string, texts: readonly string[] }} work
 */
export function formatNotice({ name, version, license, source, texts }) {
  const head = ['='.repeat(100), `${name} ${version}`, `License: ${license}`, `Source: ${source}`].join('\n');
  return `\n${[head, ...texts.map((text) => text.trim())].join('\n\n')}\n`;
}

/**
 * Returns the notices of the npm packages that contain the given files.
 *
 * @param {string[]} files absolute paths. Those outside `node_modules` are ignored.
 * @throws if a package has an unreviewed license, or no license text.
 */
export function thirdPartyNotices(files) {
  /** @type {Map<string, Set<string>>} */
  const foldersByPackage = new Map();
  for (const file of files.map((name) => name.replaceAll('\\', '/'))) {
    const root = /^.*\/node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file)?.[0];
    if (root === undefined) continue;
    const folders = foldersByPackage.get(root) ?? new Set([root, `${root}/docs`]);
    // Code that a package vendors has its license in a subfolder.
    for (let folder = path.dirname(file); folder.length > root.length; folder = path.dirname(folder))
      folders.add(folder);
    foldersByPackage.set(root, folders);
  }
  const notices = [...foldersByPackage].map(([root, folders]) => packageNotice(root, [...folders]));
  return introduction + [...new Set(notices)].sort().join('');
}

/**
 * @param {string} root
 * @param {readonly string[]} folders
 */
function packageNotice(root, folders) {
  /** @type {Manifest} */
  const manifest = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));
  const { name, version, repository, author, license = manifest.licenses?.[0]?.type ?? 'none' } = manifest;
  if (!reviewedLicenses.has(license))
    throw new Error(
      `${name} has the license "${license}". Review it and add it to reviewedLicenses, or remove the package.`,
    );
  const texts = folders.flatMap((folder) =>
    readMatching(folder, /^(licen[cs]e|copying|notice|authors|third-?party)/i),
  );
  if (texts.length === 0)
    texts.push(
      ...readMatching(root, /^readme/i).flatMap(
        (text) => /^#+ licen[cs]e[\s\S]*Permission[\s\S]*/im.exec(text) ?? [],
      ),
    );
  if (texts.length === 0) {
    const holder = typeof author === 'string' ? author : author?.name;
    if (license !== 'MIT' || !holder)
      throw new Error(`${name} has no license text, so it cannot be bundled.`);
    texts.push(
      'This package has no license file. This is the standard text of the license that it declares.',
      `Copyright (c) ${holder}`,
      mitTerms,
    );
  }
  return formatNotice({
    name,
    version,
    license,
    source: (typeof repository === 'string' ? repository : repository?.url) ?? `npm package ${name}`,
    texts,
  });
}

/**
 * @param {string} folder
 * @param {RegExp} pattern
 */
function readMatching(folder, pattern) {
  return (existsSync(folder) ? readdirSync(folder, { withFileTypes: true }) : [])
    .filter((entry) => entry.isFile() && pattern.test(entry.name) && !/\.([cm]?[jt]s|map)$/.test(entry.name))
    .map(({ name }) => readFileSync(path.join(folder, name), 'utf8'));
}
