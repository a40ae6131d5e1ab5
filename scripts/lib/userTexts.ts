// Collects the user-visible texts: the message catalogs, the extension's manifest and the log messages.
import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { type MessageFormat, parseTemplate } from '../../src/base/messageCatalog.ts';
import { rootDir } from './base.mjs';

/** A text and where it comes from: a message's code, a path in the manifest, or a source file. */
export interface UserText {
  readonly source: string;
  readonly text: string;
}

/** The messages of one `*Messages.ts` file. */
export interface Catalog {
  readonly file: string;
  readonly messages: readonly (Pick<MessageFormat, 'code' | 'template'> & { readonly brief?: string })[];
}

/** The folder of the wording snapshots. */
export const snapshotDir = path.join(rootDir, 'test', 'wording');

const read = (file: string): string => readFileSync(path.join(rootDir, file), 'utf8');

function sourceFiles(pattern: string): string[] {
  return globSync(`{src,webview}/**/${pattern}`, { cwd: rootDir })
    .map((file) => file.replaceAll(path.sep, '/'))
    .sort();
}

/** Loads every message catalog of the product. */
export async function loadCatalogs(): Promise<Catalog[]> {
  const files = sourceFiles('*Messages.ts').filter((file) =>
    /define(?:Messages|Findings)\(/.test(read(file)),
  );
  return Promise.all(
    files.map(async (file) => {
      const exported: Record<string, Record<string, MessageFormat>> = await import(
        pathToFileURL(path.join(rootDir, file)).href
      );
      return { file, messages: Object.values(exported).flatMap((catalog) => Object.values(catalog)) };
    }),
  );
}

/** Returns a template as users read it, with `<name>` for a parameter. A template with counts has two forms. */
function formsOf(template: string): string[] {
  const parts = parseTemplate(template);
  const render = (form: 0 | 1): string =>
    parts
      .map((part) => (typeof part === 'string' ? part : (part.forms?.[form] ?? `<${part.name}>`)))
      .join('');
  return [...new Set([render(0), render(1)])];
}

/** Returns the texts of a catalog. */
export function catalogTexts({ messages }: Catalog): UserText[] {
  return messages.flatMap(({ code, template, brief }) =>
    [...formsOf(template), ...(brief === undefined ? [] : formsOf(brief))].map((text) => ({
      source: code,
      text,
    })),
  );
}

const manifestTextKeys = new Set([
  'contents',
  'deprecationMessage',
  'description',
  'displayName',
  'enumDescriptions',
  'enumItemLabels',
  'label',
  'markdownDescription',
  'shortTitle',
  'title',
]);

/** Returns the titles, labels and descriptions in `package.json`. */
export function manifestTexts(): UserText[] {
  const collect = (value: unknown, keys: readonly string[]): UserText[] => {
    if (typeof value === 'object' && value !== null)
      return Object.entries(value).flatMap(([key, inner]) =>
        collect(inner, Array.isArray(value) ? keys : [...keys, key]),
      );
    const isViewName = keys.includes('views') && keys.at(-1) === 'name';
    return typeof value === 'string' && (isViewName || manifestTextKeys.has(keys.at(-1) ?? ''))
      ? [{ source: keys.join('.'), text: value }]
      : [];
  };
  return collect(JSON.parse(read('package.json')), []);
}

/** Returns the log messages, which are written inline at the logging call. */
export function logTexts(): UserText[] {
  return sourceFiles('*.ts').flatMap((source) =>
    [...read(source).matchAll(/logger\??\.(?:debug|info|warn|error)\(\s*(['"`])(.+?)(?<!\\)\1/gi)].map(
      ([, , text = '']) => ({ source, text }),
    ),
  );
}

/** Formats texts with one line each. */
export function formatTexts(texts: readonly UserText[]): string {
  return texts.map(({ source, text }) => `${source}: ${text.replaceAll('\n', '\\n')}\n`).join('');
}

/** Returns the content of each wording snapshot by file name. An area is a top-level source folder. */
export function wordingSnapshots(catalogs: readonly Catalog[]): Map<string, string> {
  const snapshots = new Map<string, string>();
  for (const catalog of catalogs) {
    const name = `${catalog.file.replace(/^src\//, '').split('/')[0]}.txt`;
    snapshots.set(name, (snapshots.get(name) ?? '') + formatTexts(catalogTexts(catalog)));
  }
  return snapshots;
}
