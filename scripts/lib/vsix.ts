import { spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { cp } from 'node:fs/promises';
import path from 'node:path';
import { announce, cacheDir, rootDir, secondsSince, withLock } from './base.mjs';
import { marketplacePage } from './marketplacePage.ts';
import { shippedManifest } from './shippedManifest.mjs';

/** Builds the VSIX and checks its contents and size. */

/** The size limit that packaging enforces, of which the manual takes about 2 MB. It catches a dependency that is bundled by accident. */
export const vsixLimitBytes = 7_800_000;

/** The inputs of the VSIX. A change to any of them makes an existing VSIX stale. */
const sources = [
  'package.json',
  'package-lock.json',
  'docs',
  'CHANGELOG.md',
  'LICENSE',
  '.vscodeignore',
  'esbuild.mjs',
  'src',
  'webview',
  'media',
  'schemas',
];

/** The files and folders that are copied unchanged. */
const shipped = ['LICENSE', '.vscodeignore', 'media', 'schemas'];

const allowedFiles = [
  /^extension\.vsixmanifest$/,
  /^\[Content_Types\]\.xml$/,
  /^extension\/(package\.json|readme\.md|changelog\.md|LICENSE\.txt)$/i,
  /^extension\/dist\/extension\.cjs$/,
  /^extension\/dist\/(aggregator|simulator|demo|mcpSdk)\.js$/,
  /^extension\/dist\/THIRD-PARTY-NOTICES\.txt$/,
  /^extension\/dist\/server\/[\w-]+\.js$/,
  /^extension\/dist\/chunks\/[\w-]+\.cjs$/,
  /^extension\/dist\/webview\/[\w-]+\.(js|css)$/,
  /^extension\/dist\/webview\/codicon\.ttf$/,
  /^extension\/dist\/web\/[\w-]+\.(js|css|ttf|svg)$/,
  /^extension\/dist\/manual\/[\w./-]+\.(md|html|css|png|yaml)$/,
  /^extension\/media\/[\w/-]+\.(svg|png|md)$/,
  /^extension\/schemas\/[\w.-]+\.json$/,
];

const requiredFiles = [
  'extension/package.json',
  'extension/readme.md',
  'extension/changelog.md',
  'extension/LICENSE.txt',
  'extension/dist/THIRD-PARTY-NOTICES.txt',
  'extension/dist/extension.cjs',
  'extension/dist/aggregator.js',
  'extension/dist/simulator.js',
  'extension/dist/demo.js',
  'extension/dist/mcpSdk.js',
  'extension/dist/manual/README.md',
  'extension/dist/web/main.js',
  'extension/dist/web/startup.js',
  'extension/dist/webview/page.js',
  'extension/dist/webview/page.css',
  'extension/dist/webview/screen.js',
  'extension/dist/webview/screen.css',
  'extension/dist/webview/codicon.css',
  'extension/dist/webview/codicon.ttf',
];

export interface VsixEntry {
  readonly name: string;
  /** Size before compression. */
  readonly bytes: number;
}

export interface BuiltVsix {
  readonly file: string;
  readonly bytes: number;
  readonly activationBytes: number;
  readonly entries: readonly VsixEntry[];
}

/** Formats a size in decimal units. */
export function sizeText(bytes: number): string {
  return bytes >= 1_000_000 ? `${(bytes / 1_000_000).toFixed(2)} MB` : `${(bytes / 1_000).toFixed(1)} kB`;
}

/** Reads the names and sizes from the central directory of a zip file. */
export function readZipEntries(file: string): VsixEntry[] {
  const data = readFileSync(file);
  const end = data.lastIndexOf(Buffer.from([0x50, 0x4b, 0x05, 0x06]));
  if (end < 0) {
    throw new Error(`${file} is not a zip file.`);
  }
  const entries: VsixEntry[] = [];
  let offset = data.readUInt32LE(end + 16);
  for (let left = data.readUInt16LE(end + 10); left > 0; left--) {
    const nameLength = data.readUInt16LE(offset + 28);
    const name = data.toString('utf8', offset + 46, offset + 46 + nameLength);
    entries.push({ name, bytes: data.readUInt32LE(offset + 24) });
    offset += 46 + nameLength + data.readUInt16LE(offset + 30) + data.readUInt16LE(offset + 32);
  }
  return entries;
}

/** Returns the paths inside the extension that its manifest refers to. */
function manifestReferences(value: unknown): string[] {
  if (typeof value === 'string') {
    return /^(\.\/)?(dist|media|schemas)\/[\w./-]+$/.test(value) ? [value.replace(/^\.\//, '')] : [];
  }
  if (typeof value === 'object' && value !== null) {
    return Object.values(value).flatMap(manifestReferences);
  }
  return [];
}

/** Returns a problem for each relative link or image in a page, because VS Code cannot display them. */
function fileLinks(page: string): string[] {
  const text = readFileSync(page, 'utf8');
  return [...text.matchAll(/\]\((?!https:\/\/|#)([^)]+)\)/g)].map(
    ([, link]) => `${path.basename(page)} links to ${link}, which VS Code cannot open.`,
  );
}

function problemsOf(built: BuiltVsix, manifest: Record<string, unknown>): string[] {
  const names = new Set(built.entries.map((entry) => entry.name));
  const lowerNames = new Set([...names].map((name) => name.toLowerCase()));
  const expected = [...requiredFiles, ...manifestReferences(manifest).map((file) => `extension/${file}`)];
  const problems = [
    ...[...names]
      .filter((name) => !allowedFiles.some((pattern) => pattern.test(name)))
      .map((name) => `${name} must not be in the VSIX.`),
    ...[...new Set(expected)]
      .filter((name) => !lowerNames.has(name.toLowerCase()))
      .map((name) => `${name} is missing from the VSIX.`),
  ];

  if (built.bytes > vsixLimitBytes) {
    problems.push(`The VSIX is ${sizeText(built.bytes)}; the limit is ${sizeText(vsixLimitBytes)}.`);
  }
  return problems;
}

interface BundleResult {
  readonly activationBytes: number;
}

/**
 * Builds the production bundle and the VSIX in a separate folder, so that the development bundle and running tests
 * are not affected. With `strict`, missing files, unexpected files and exceeded size limits are errors.
 */
export async function buildVsix({ strict }: { strict: boolean }): Promise<BuiltVsix> {
  const startedAt = performance.now();
  const sourcesReadAt = new Date();
  const stageDir = path.join(cacheDir, 'package', 'stage');
  rmSync(stageDir, { recursive: true, force: true });
  mkdirSync(stageDir, { recursive: true });
  const { bin: _bin, files: _files, ...manifest } = shippedManifest();
  writeFileSync(path.join(stageDir, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
  for (const name of shipped) {
    if (existsSync(path.join(rootDir, name))) {
      // On Windows, Node 22 crashes in `cpSync` if the path of a folder is not ASCII.
      await cp(path.join(rootDir, name), path.join(stageDir, name), { recursive: true });
    }
  }
  // VS Code shows the README to the extension's users, so use the user guide.
  const guide = readFileSync(path.join(rootDir, 'docs', 'marketplace.md'), 'utf8');
  writeFileSync(path.join(stageDir, 'README.md'), marketplacePage(guide, process.env.PROXBOX_DOCS_URL));
  const changelog = readFileSync(path.join(rootDir, 'CHANGELOG.md'), 'utf8').replaceAll('](docs/', '](');
  writeFileSync(
    path.join(stageDir, 'CHANGELOG.md'),
    marketplacePage(changelog, process.env.PROXBOX_DOCS_URL),
  );
  const bundler: { build(options: object): Promise<BundleResult> } = await import(
    new URL('../../esbuild.mjs', import.meta.url).href
  );
  const bundle = await bundler.build({ production: true, outdir: path.join(stageDir, 'dist') });
  const file = path.join(cacheDir, 'package', `${manifest.name}-${manifest.version}.vsix`);
  const tempFile = `${file}.part-${process.pid}`;
  const vsce = spawnSync(
    process.execPath,
    [
      path.join(rootDir, 'node_modules', '@vscode', 'vsce', 'vsce'),
      'package',
      '--no-dependencies',
      '--allow-missing-repository',
      '--no-rewrite-relative-links',
      ...(strict ? [] : ['--skip-license']),
      '--out',
      tempFile,
    ],
    { cwd: stageDir, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'], timeout: 300_000 },
  );
  if (vsce.status !== 0) {
    throw new Error(`vsce package failed.\n${vsce.stdout}${vsce.stderr}`);
  }
  const built: BuiltVsix = {
    file,
    bytes: statSync(tempFile).size,
    activationBytes: bundle.activationBytes,
    entries: readZipEntries(tempFile),
  };
  const problems = [
    ...problemsOf(built, manifest),
    ...['README.md', 'CHANGELOG.md'].flatMap((name) => fileLinks(path.join(stageDir, name))),
  ];
  if (strict && problems.length > 0) {
    rmSync(tempFile, { force: true });
    throw new Error(`The VSIX failed validation.\n${problems.map((problem) => `  - ${problem}`).join('\n')}`);
  }
  // Backdate the file to when the sources were read, so that a change during the build makes it stale.
  utimesSync(tempFile, sourcesReadAt, sourcesReadAt);
  renameSync(tempFile, file);
  announce(`package: ${path.basename(file)}, ${sizeText(built.bytes)}, in ${secondsSince(startedAt)}`);
  return built;
}

function newestChange(file: string): number {
  if (!existsSync(file)) {
    return 0;
  }
  const stats = statSync(file);
  return stats.isDirectory()
    ? Math.max(stats.mtimeMs, ...readdirSync(file).map((name) => newestChange(path.join(file, name))))
    : stats.mtimeMs;
}

/** Returns the path of an up-to-date VSIX, rebuilding it if the sources have changed. */
export async function ensureVsix(): Promise<string> {
  const manifest = JSON.parse(readFileSync(path.join(rootDir, 'package.json'), 'utf8'));
  const file = path.join(cacheDir, 'package', `${manifest.name}-${manifest.version}.vsix`);
  return withLock('package', async () => {
    const builtAt = existsSync(file) ? statSync(file).mtimeMs : 0;
    const changedAt = Math.max(...sources.map((name) => newestChange(path.join(rootDir, name))));
    if (changedAt >= builtAt) {
      await buildVsix({ strict: false });
    }
    return file;
  });
}
