// Bundles the extension, the programs it starts and the pages into dist/.
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { brotliCompressSync } from 'node:zlib';
import * as esbuild from 'esbuild';
import { messageOf } from './scripts/lib/base.mjs';
import { writeManual } from './scripts/lib/manual.mjs';
import { noticesFileName, thirdPartyNotices } from './scripts/lib/thirdPartyNotices.mjs';

/** @typedef {{ production?: boolean, tests?: boolean, outdir?: string, only?: string }} Settings */
/** @typedef {esbuild.BuildOptions & { metafile: true }} BundleOptions */

/** The oldest browsers that have every feature that the browser console uses. */
const minimumBrowsers = { chrome: '111', firefox: '121', safari: '16.4' };

const usage = `Usage: node esbuild.mjs [options]
  --dev            not minified, with source maps (default)
  --production     minified, without source maps
  --tests          also bundle the tests that run inside the editor
  --watch          rebuild whenever a file changes
  --meta           print the size of each file and of the code loaded at activation
  --outdir=FOLDER  output folder (default: dist)`;

const rootDir = path.dirname(fileURLToPath(import.meta.url));

/**
 * Defines the globals that CommonJS dependencies need inside an ES module bundle. An outdated Node fails on the first
 * line and prints it, so that line includes the required version.
 */
const nodeBanner = [
  "import { createRequire as __createRequire } from 'node:module'; // This program needs Node 20.19 or newer.",
  "import { fileURLToPath as __fileURLToPath } from 'node:url';",
  'const require = __createRequire(import.meta.url);',
  'const __filename = __fileURLToPath(import.meta.url);',
  "const __dirname = __fileURLToPath(new URL('.', import.meta.url));",
].join('\n');

const activationEntry = 'src/extension/extension.ts';

const programEntries = {
  aggregator: 'src/cli/aggregator.ts',
  mcpSdk: 'src/aggregator/serve/mcp/mcpSdk.ts',
  proxbox: 'src/cli/proxbox.ts',
  simulator: 'src/simulator/cli.ts',
  demo: 'src/extension/demo/cli.ts',
};

/**
 * Keeps all code that loads at activation in one chunk. By default, esbuild creates one chunk per set of lazy modules
 * that share code (over forty). Making every lazy module import the entry point prevents this, at no cost, because
 * the entry point is already loaded.
 * @type {esbuild.Plugin}
 */
const oneActivationChunk = {
  name: 'one-activation-chunk',
  async setup({ initialOptions, onLoad }) {
    const { metafile } = await esbuild.build({
      ...initialOptions,
      plugins: [],
      metafile: true,
      sourcemap: false,
      write: false,
    });
    const lazy = new Set(
      Object.values(metafile.inputs)
        .flatMap(({ imports }) => imports)
        .filter(({ kind, external }) => kind === 'dynamic-import' && !external)
        .map(({ path: file }) => path.join(rootDir, file)),
    );
    const entry = JSON.stringify(path.join(rootDir, activationEntry));
    onLoad({ filter: /\.ts$/ }, ({ path: file }) =>
      lazy.has(file)
        ? { contents: `${readFileSync(file, 'utf8')}\nimport ${entry};\n`, loader: 'ts' }
        : undefined,
    );
  },
};

/**
 * Merges all imports of the editor API into one. In CommonJS, each import copies hundreds of members.
 * @param {string} text
 */
function importEditorOnce(text) {
  /** @type {string | undefined} */
  let first;
  return text.replaceAll(/import\s*\*\s*as ([\w$]+)\s*from\s*"vscode";/g, (statement, name) => {
    if (first !== undefined) return `var ${name} = ${first};`;
    first = name;
    return statement;
  });
}

/**
 * Converts the chunks to CommonJS, for which esbuild has no code splitting. The editor loads CommonJS synchronously,
 * whereas each ES module queues behind other starting extensions, both at activation and for each lazy module.
 * @type {esbuild.Plugin}
 */
const writeAsCommonJs = {
  name: 'write-as-common-js',
  setup({ initialOptions, onEnd }) {
    const { minify, target, sourcemap } = initialOptions;
    initialOptions.write = false;
    initialOptions.sourcemap = sourcemap === false ? false : 'inline';
    onEnd(async ({ outputFiles = [] }) => {
      for (const { path: file, text } of outputFiles) {
        const { code } = await esbuild.transform(importEditorOnce(text), {
          format: 'cjs',
          platform: 'node',
          supported: { 'dynamic-import': false },
          sourcemap: initialOptions.sourcemap,
          minify,
          charset: 'utf8',
          target,
        });
        mkdirSync(path.dirname(file), { recursive: true });
        writeFileSync(file, code);
      }
    });
  },
};

/**
 * Loads Node's modules with `require`. An `import` evaluates all lazy exports of a module, so importing `node:http`
 * would also load Node's own copy of undici.
 * @type {esbuild.Plugin}
 */
const requireNodeModules = {
  name: 'require-node-modules',
  setup({ onResolve, onLoad }) {
    const namespace = 'node-module';
    onResolve({ filter: /^node:/ }, ({ path: name, kind }) =>
      kind === 'import-statement' ? { path: name, namespace } : undefined,
    );
    onLoad({ filter: /./, namespace }, ({ path: name }) => ({
      contents: `module.exports = require(${JSON.stringify(name)});`,
    }));
  },
};

/**
 * Escapes all characters outside ASCII, including those in regular expressions and comments, which esbuild keeps. A
 * single one makes V8 store the whole source with two bytes per character.
 * @type {esbuild.Plugin}
 */
const writeAsAscii = {
  name: 'write-as-ascii',
  setup({ initialOptions, onEnd }) {
    initialOptions.charset = 'ascii';
    initialOptions.write = false;
    /** @param {string} character */
    const toEscape = (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
    onEnd(({ outputFiles = [] }) => {
      for (const { path: file, text } of outputFiles) {
        mkdirSync(path.dirname(file), { recursive: true });
        writeFileSync(file, text.replaceAll(/[\u0080-\uffff]/g, toEscape));
      }
    });
  },
};

/**
 * Makes the aggregator load the MCP SDK from the file next to it.
 * @type {esbuild.Plugin}
 */
const separateMcpSdk = {
  name: 'separate-mcp-sdk',
  setup({ onResolve }) {
    onResolve({ filter: /^\.\/mcpSdk\.ts$/ }, () => ({ path: './mcpSdk.js', external: true }));
  },
};

/** The files whose `import()` calls can run long after the server has started, or can import the server. */
const lateImporters =
  /[\\/](?:createAggregator|openAggregator|changeListRoutes|metricsRoutes|pveConsole|cli[\\/]commands)\.ts$/;

/**
 * Keeps what these files import on first use in the program's own file, which evaluates it only then. A separate file
 * would be gone after an upgrade of the package, while the old process is still running. It would save no memory either.
 * @type {esbuild.Plugin}
 */
const evaluateOnFirstUse = {
  name: 'evaluate-on-first-use',
  setup({ onLoad }) {
    onLoad({ filter: lateImporters }, ({ path: file }) => ({
      contents: readFileSync(file, 'utf8').replaceAll(/await import\((\s*'\.)/g, 'require($1'),
      loader: 'ts',
    }));
  },
};

/**
 * The server finds the browser console and the MCP SDK next to its own file. If a lazily loaded module imports the
 * server, esbuild moves the server into the folder of the chunks, where it finds neither.
 * @param {esbuild.Metafile} metafile
 */
function rejectServerInChunk({ outputs }) {
  const main = Object.values(outputs).find(({ entryPoint }) => entryPoint === programEntries.aggregator);
  const loadsSdk = main?.imports.some(({ path: imported }) => imported === './mcpSdk.js');
  if (!loadsSdk || main?.inputs['src/aggregator/serve/browserConsole.ts'] === undefined)
    throw new Error('A lazily loaded module imports the HTTP server. Import that module statically.');
}

/** Packages that the programs never load. They are left out, because Node parses the whole bundle at every start. */
const unusedPackages = [
  // Optional native addons of ssh2, which falls back to Node's own crypto without them.
  'cpu-features',
  '*/sshcrypto.node',
  // Fastify's JSON Schema compilers and its logger.
  '@fastify/ajv-compiler',
  '@fastify/fast-json-stringify-compiler',
  'pino',
  // All of undici, which only the extension's WebSockets need.
  'undici/index.js',
];

/** Returns the title and the Command Palette condition of each command, for the browser console's menus. */
function manifestCommands() {
  /** @type {{ commands: { command: string, title: string }[], menus: { commandPalette: { command: string, when: string }[] } }} */
  const { commands, menus } = JSON.parse(
    readFileSync(path.join(rootDir, 'package.json'), 'utf8'),
  ).contributes;
  const conditions = new Map(menus.commandPalette.map(({ command, when }) => [command, when]));
  return Object.fromEntries(
    commands.map(({ command, title }) => [command, { title, when: conditions.get(command) ?? '' }]),
  );
}

/**
 * Returns the build configurations of all entry points.
 * @param {Settings & { outdir: string }} settings
 */
function configurations({ production, tests, outdir }) {
  /** @type {BundleOptions} */
  const common = {
    absWorkingDir: rootDir,
    bundle: true,
    minify: production,
    charset: 'utf8',
    sourcemap: production ? false : 'linked',
    metafile: true,
    logLevel: 'warning',
    legalComments: 'none',
    define: { 'process.env.NODE_ENV': production ? '"production"' : '"development"' },
  };
  /** @type {BundleOptions} */
  const node = {
    ...common,
    platform: 'node',
    target: 'node20.19',
    format: 'esm',
    mainFields: ['module', 'main'],
    banner: { js: nodeBanner },
  };
  // The extension and its host tests must use the same format, because older editors create one API object per
  // format.
  const asCommonJs = { banner: {}, outExtension: { '.js': '.cjs' } };
  /** @type {{ name: string, options: BundleOptions }[]} */
  const list = [];
  list.push({
    name: 'extension',
    options: {
      ...node,
      entryPoints: { extension: activationEntry },
      ...asCommonJs,
      plugins: [oneActivationChunk, writeAsCommonJs],
      outdir,
      splitting: true,
      chunkNames: 'chunks/[name]-[hash]',
      external: ['vscode'],
    },
  });
  for (const [program, entry] of Object.entries(programEntries)) {
    list.push({
      name: program,
      options: {
        ...node,
        entryPoints: { [program]: entry },
        outdir,
        plugins: [
          requireNodeModules,
          separateMcpSdk,
          writeAsAscii,
          ...(program === 'aggregator' ? [evaluateOnFirstUse] : []),
        ],
        external: unusedPackages,
        // Keeps the PostgreSQL, mail, SSH and single sign-on libraries, and the commands of proxbox, out of memory until they are used.
        splitting: program === 'aggregator' || program === 'proxbox',
        chunkNames: `${program === 'proxbox' ? 'commands' : 'server'}/[name]-[hash]`,
      },
    });
  }
  list.push({
    name: 'page',
    options: {
      ...common,
      entryPoints: { page: 'webview/index.ts', screen: 'webview/screen/index.ts' },
      outdir: path.join(outdir, 'webview'),
      platform: 'browser',
      target: 'es2023',
      format: 'esm',
      conditions: production ? ['production'] : ['development'],
      loader: { '.svg': 'text', '.ttf': 'file' },
    },
  });
  list.push({
    name: 'web',
    options: {
      ...common,
      entryPoints: { main: 'src/web/main.ts', icon: 'media/icon.svg' },
      outdir: path.join(outdir, 'web'),
      platform: 'browser',
      target: Object.entries(minimumBrowsers).map(([browser, version]) => browser + version),
      format: 'esm',
      splitting: true,
      define: { ...common.define, manifestCommands: JSON.stringify(manifestCommands()) },
      loader: { '.svg': 'copy', '.ttf': 'file' },
    },
  });
  list.push({
    name: 'web startup',
    options: {
      ...common,
      entryPoints: { startup: 'src/web/startup.ts' },
      outdir: path.join(outdir, 'web'),
      platform: 'browser',
      target: 'es2017',
      format: 'iife',
      define: { ...common.define, minimumBrowsers: JSON.stringify(minimumBrowsers) },
    },
  });
  if (tests) {
    const folder = path.join(rootDir, 'test', 'host');
    const files = readdirSync(folder).filter((name) => name === 'index.ts' || name.endsWith('.test.ts'));
    list.push({
      name: 'host tests',
      options: {
        ...node,
        ...asCommonJs,
        sourcemap: 'inline',
        entryPoints: files.map((name) => `test/host/${name}`),
        plugins: [writeAsCommonJs],
        outdir: path.join(outdir, 'test', 'host'),
        outbase: 'test/host',
        splitting: true,
        chunkNames: 'chunks/[name]-[hash]',
        packages: 'external',
        external: ['vscode'],
      },
    });
  }
  return list;
}

/**
 * Writes the notices for everything that esbuild bundled, and for the files that were copied.
 * @param {{ metafile: esbuild.Metafile }[]} results
 * @param {string} outdir
 * @param {string[]} copied
 */
function writeNotices(results, outdir, copied = []) {
  const bundled = results
    .flatMap(({ metafile }) => Object.values(metafile.outputs))
    .flatMap(({ inputs }) => Object.keys(inputs))
    .filter((file) => file.includes('node_modules/') && !file.startsWith('(disabled)'))
    .map((file) => path.resolve(rootDir, file));
  writeFileSync(path.join(outdir, noticesFileName), thirdPartyNotices([...bundled, ...copied]));
}

const iconsDir = path.join(rootDir, 'node_modules', '@vscode', 'codicons', 'dist');

/** @param {string} outdir */
function copyIcons(outdir) {
  const to = path.join(outdir, 'webview');
  mkdirSync(to, { recursive: true });
  for (const name of ['codicon.css', 'codicon.ttf']) {
    copyFileSync(path.join(iconsDir, name), path.join(to, name));
  }
}

/**
 * Removes chunks and tests of earlier builds, but keeps recent chunks that a running editor may still load.
 * @param {string} folder
 * @param {Set<string>} written
 */
function removeStale(folder, written) {
  if (!existsSync(folder)) {
    return;
  }
  for (const name of readdirSync(folder)) {
    const file = path.join(folder, name);
    const isOld = Date.now() - statSync(file).mtimeMs > 30 * 60_000 || name.includes('.test.');
    if (!written.has(file) && statSync(file).isFile() && isOld) {
      rmSync(file, { force: true });
    }
  }
}

/**
 * Returns the output files that load at activation: the entry point and its static imports.
 * @param {esbuild.Metafile} metafile
 */
function activationFiles(metafile) {
  const entry = Object.keys(metafile.outputs).find(
    (file) => metafile.outputs[file]?.entryPoint === activationEntry,
  );
  /** @type {Set<string>} */
  const found = new Set();
  /** @param {string} file */
  const visit = (file) => {
    if (found.has(file) || !metafile.outputs[file]) {
      return;
    }
    found.add(file);
    for (const imported of metafile.outputs[file].imports) {
      if (imported.kind === 'import-statement') {
        visit(imported.path);
      }
    }
  };
  if (entry) {
    visit(entry);
  }
  return [...found];
}

/**
 * Fails if activation loads a library. One import of a file that also defines a schema adds 100 kB.
 * @param {esbuild.Metafile} metafile
 */
function rejectLibrariesAtActivation(metafile) {
  const library = activationFiles(metafile)
    .flatMap((file) => Object.keys(metafile.outputs[file]?.inputs ?? {}))
    .find((file) => file.includes('node_modules/'));
  if (library !== undefined)
    throw new Error(
      `The extension loads ${library} at activation. Import it lazily, or split the file that imports it.`,
    );
}

/**
 * Builds everything once, or the one configuration that `options.only` names.
 * @param {Settings} options
 * @returns {Promise<{activationBytes: number, files: {file: string, bytes: number}[]}>}
 */
export async function build(options = {}) {
  const settings = { production: false, tests: false, ...options };
  const outdir = path.resolve(rootDir, settings.outdir ?? 'dist');
  const all = configurations({ ...settings, outdir });
  const list = all.filter(({ name }) => settings.only === undefined || name === settings.only);
  const results = await Promise.all(list.map(({ options: buildOptions }) => esbuild.build(buildOptions)));
  copyIcons(outdir);
  if (settings.only === undefined) writeManual(path.join(outdir, 'manual'));
  if (settings.production) writeNotices(results, outdir, [path.join(iconsDir, 'codicon.ttf')]);
  const written = new Set();
  const files = [];
  let activationBytes = 0;
  for (const [index, { metafile }] of results.entries()) {
    for (const [file, output] of Object.entries(metafile.outputs)) {
      written.add(path.resolve(rootDir, file));
      files.push({ file: path.relative(outdir, path.resolve(rootDir, file)), bytes: output.bytes });
    }
    if (list[index]?.name === 'aggregator') rejectServerInChunk(metafile);
    if (list[index]?.name === 'extension') {
      if (settings.production) rejectLibrariesAtActivation(metafile);
      activationBytes = activationFiles(metafile).reduce(
        (sum, file) => sum + (metafile.outputs[file]?.bytes ?? 0),
        0,
      );
    }
  }
  if (settings.only === undefined)
    for (const folder of ['chunks', 'commands', 'server', 'web'])
      removeStale(path.join(outdir, folder), written);
  if (settings.tests) {
    removeStale(path.join(outdir, 'test', 'host'), written);
    removeStale(path.join(outdir, 'test', 'host', 'chunks'), written);
  }
  return { activationBytes, files };
}

/**
 * Builds only the programs of the npm package.
 * @param {string} outdir
 */
export async function buildPrograms(outdir) {
  const list = configurations({ production: true, tests: false, outdir });
  const programs = list.filter(({ name }) =>
    ['aggregator', 'mcpSdk', 'proxbox', 'simulator', 'web', 'web startup'].includes(name),
  );
  rmSync(outdir, { recursive: true, force: true });
  writeNotices(await Promise.all(programs.map(({ options }) => esbuild.build(options))), outdir);
  writeManual(path.join(outdir, 'manual'));
  // Brotli's best level takes seconds, which is too slow for the server. The VSIX has no room for these copies.
  for (const name of readdirSync(path.join(outdir, 'web'))) {
    const file = path.join(outdir, 'web', name);
    writeFileSync(`${file}.br`, brotliCompressSync(readFileSync(file)));
  }
}

/** @param {Settings} options */
async function watch(options) {
  const outdir = path.resolve(rootDir, options.outdir ?? 'dist');
  const list = configurations({ ...options, outdir });
  copyIcons(outdir);
  for (const { options: buildOptions } of list) {
    const context = await esbuild.context({ ...buildOptions, logLevel: 'info' });
    await context.watch();
  }
}

/** @param {string} text */
const print = (text) => process.stderr.write(`${text}\n`);

/** @param {string[]} args */
async function main(args) {
  const known = /^--(dev|production|tests|watch|meta|help|outdir=.+)$/;
  const unknown = args.find((arg) => !known.test(arg));
  if (unknown || args.includes('--help')) {
    print(unknown ? `Unknown option: ${unknown}\n${usage}` : usage);
    process.exit(unknown ? 2 : 0);
  }
  const options = {
    production: args.includes('--production'),
    tests: args.includes('--tests'),
    outdir: args.find((arg) => arg.startsWith('--outdir='))?.slice('--outdir='.length),
  };
  if (args.includes('--watch')) {
    await watch(options);
    return;
  }
  const startedAt = performance.now();
  const result = await build(options);
  if (args.includes('--meta')) {
    for (const { file, bytes } of result.files.sort((left, right) => right.bytes - left.bytes)) {
      process.stdout.write(`${(bytes / 1000).toFixed(1).padStart(9)} kB  ${file}\n`);
    }
    process.stdout.write(
      `${(result.activationBytes / 1000).toFixed(1).padStart(9)} kB  loaded at activation\n`,
    );
  }
  print(`bundle: ${result.files.length} files in ${((performance.now() - startedAt) / 1000).toFixed(1)} s`);
}

if (process.argv[1] && path.resolve(process.argv[1]) === fileURLToPath(import.meta.url)) {
  try {
    await main(process.argv.slice(2));
  } catch (error) {
    // esbuild has already printed its own errors.
    if (!(error instanceof Error && 'errors' in error)) print(messageOf(error));
    process.exit(1);
  }
}
