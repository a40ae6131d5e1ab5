// Collects the license texts of the packages that esbuild bundled. It is JavaScript because Node 20 runs it.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';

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

const introduction = `Proxbox includes the third-party works below. The source code of each npm package is available
under its name and version. The simulator's VM screen uses X11's misc-fixed font, which is in the public domain.
`;

/** Formats the notice of one work. */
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

function packageNotice(root, folders) {
  const manifest = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));
  const { name, version, repository, author, license = manifest.licenses?.[0]?.type } = manifest;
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
    if (license !== 'MIT' || author === undefined)
      throw new Error(`${name} has no license text, so it cannot be bundled.`);
    texts.push(
      `Copyright (c) ${author.name ?? author}`,
      'This package has no license file. The text of the MIT license is included with other packages in this file.',
    );
  }
  return formatNotice({
    name,
    version,
    license,
    source: repository?.url ?? repository ?? `npm package ${name}`,
    texts,
  });
}

function readMatching(folder, pattern) {
  return (existsSync(folder) ? readdirSync(folder, { withFileTypes: true }) : [])
    .filter((entry) => entry.isFile() && pattern.test(entry.name) && !/\.([cm]?[jt]s|map)$/.test(entry.name))
    .map(({ name }) => readFileSync(path.join(folder, name), 'utf8'));
}
