import path from 'node:path';

/** The rules for which layers and folders may import each other. */

/** One import statement. Paths are relative to the repository and use `/`. */
export interface Import {
  readonly file: string;
  /** The imported file, or the name of a package. */
  readonly target: string;
}

/** The layers that each layer may import. */
const layers: Readonly<Record<string, readonly string[]>> = {
  base: [],
  contract: ['base'],
  http: ['base'],
  pve: ['base', 'http'],
  pbs: ['base', 'http', 'pve'],
  ha: ['base', 'contract'],
  netbox: ['base', 'contract'],
  domain: ['base', 'contract', 'ha'],
  simulator: ['base', 'ha'],
  aggregator: ['base', 'contract', 'http', 'pve', 'pbs', 'ha', 'netbox', 'domain'],
  client: ['base', 'contract', 'http', 'domain'],
  ui: ['base', 'contract', 'ha', 'domain', 'client'],
  extension: ['base', 'contract', 'domain', 'client', 'ui'],
  cli: ['base', 'contract', 'http', 'pve', 'pbs', 'ha', 'netbox', 'domain', 'aggregator', 'client', 'ui'],
  webview: ['base', 'contract'],
  web: ['base', 'contract', 'http', 'domain', 'client', 'ui', 'webview'],
};

/** Packages that only some folders may import. */
const packageOwners: Readonly<Record<string, readonly string[]>> = {
  vscode: ['src/extension/'],
  kysely: ['src/aggregator/store/'],
  pg: ['src/aggregator/store/'],
};

/** Inside these folders, subfolders and files must not depend on each other in a cycle. */
const acyclicFolders = [
  'src/aggregator/',
  'src/aggregator/alarms/',
  'src/aggregator/changes/',
  'src/aggregator/changes/facts/',
  'src/aggregator/changes/execution/',
  'src/aggregator/changes/checks/',
  'src/aggregator/changes/workflows/',
  'src/aggregator/collect/',
  'src/domain/',
  'src/ui/',
];

/** The folders of `collect` by level: mechanisms, subjects, and what is derived from them. None imports a later level. */
const collectLevels: readonly (readonly string[])[] = [
  ['checks', 'endpoints', 'guestConfigs', 'journal', 'model', 'polling', 'rounds'],
  [
    'access',
    'backups',
    'ceph',
    'guests',
    'inventory',
    'nodes',
    'placement',
    'replication',
    'startability',
    'storage',
    'tasks',
    'testCopies',
    'vmids',
  ],
  ['backupServers', 'details', 'hardware', 'history', 'updates'],
];

/** The levels of each folder that has them, from the bottom. */
const levels: Readonly<Record<string, readonly (readonly string[])[]>> = {
  collect: collectLevels,
  changes: [['facts'], ['execution'], ['checks'], ['workflows']],
};

/** Returns the static and dynamic imports of a source file. */
export function importsOf(file: string, source: string): Import[] {
  return [...source.matchAll(/(?:\bfrom |\bimport |\bimport\(\s*)'([\w@.][\w@./:-]*)'/g)].map(
    ([, name = '']) => ({
      file,
      target: name.startsWith('.') ? path.posix.join(path.posix.dirname(file), name) : name,
    }),
  );
}

/** Returns one message for each import that points the wrong way, and for each cycle between folders. */
export function importViolations(imports: readonly Import[]): string[] {
  return [
    ...imports.flatMap(violationOf),
    ...imports.flatMap(levelViolationOf),
    ...acyclicFolders.flatMap((folder) => cyclesIn(folder, imports)),
  ];
}

function layerOf(file: string): string | null {
  // The former entry point, which only forwards to the current one.
  if (file === 'src/aggregator/cli.ts') return 'cli';
  return /^src\/([^/]+)\//.exec(file)?.[1] ?? /^(webview|test|scripts)\//.exec(file)?.[1] ?? null;
}

function violationOf({ file, target }: Import): string[] {
  const from = layerOf(file);
  const to = layerOf(target);
  if (to === null) {
    const owners = packageOwners[target.split('/')[0] ?? ''];
    const isAllowed = owners === undefined || owners.some((folder) => file.startsWith(folder));
    return isAllowed ? [] : [`${file} imports ${target}, which only ${owners.join(', ')} may import.`];
  }
  const allowed = layers[from ?? ''] ?? [];
  return from === to || allowed.includes(to)
    ? []
    : [`${file} imports ${target}, but ${from} may import only: ${allowed.join(', ') || 'its own files'}.`];
}

function levelViolationOf({ file, target }: Import): string[] {
  return Object.entries(levels).flatMap(([parent, folders]) => {
    const [from, to] = [file, target].map((name) => {
      const folder = new RegExp(`^src/aggregator/${parent}/([^/]+)/`).exec(name)?.[1];
      return folder === undefined ? undefined : folders.findIndex((level) => level.includes(folder));
    });
    if (to === -1) return [`The folder of ${target} has no level. Add it to the levels of ${parent}.`];
    return from !== undefined && to !== undefined && to > from
      ? [`${file} imports ${target}, which is on a higher level of ${parent}.`]
      : [];
  });
}

function cyclesIn(folder: string, imports: readonly Import[]): string[] {
  const partOf = (file: string): string => file.slice(folder.length).split('/')[0] ?? '';
  const edges = new Map<string, Map<string, Import>>();
  for (const statement of imports) {
    if (!statement.file.startsWith(folder) || !statement.target.startsWith(folder)) continue;
    const from = partOf(statement.file);
    const to = partOf(statement.target);
    if (from !== to) edges.set(from, (edges.get(from) ?? new Map<string, Import>()).set(to, statement));
  }
  const cycles: string[] = [];
  const finished = new Set<string>();
  const visit = (part: string, trail: readonly Import[]): void => {
    if (finished.has(part)) return;
    const start = trail.findIndex(({ file }) => partOf(file) === part);
    if (start >= 0) {
      const steps = trail.slice(start).map(({ file, target }) => `\n  ${file} imports ${target}`);
      cycles.push(`Parts of ${folder} depend on each other:${steps.join('')}`);
      return;
    }
    for (const [next, statement] of edges.get(part) ?? []) visit(next, [...trail, statement]);
    finished.add(part);
  };
  for (const part of edges.keys()) visit(part, []);
  return cycles;
}
