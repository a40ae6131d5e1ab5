// Lists the names that the reference shows, which programs can depend on.
import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { rootDir } from '../../scripts/lib/base.mjs';

const read = (file: string): string => readFileSync(path.join(rootDir, file), 'utf8');
const matches = (text: string, pattern: RegExp): string[] =>
  [...text.matchAll(pattern)].map(([, name = '']) => name);

const toField = (name: string): string => `field ${name}`;

/** Returns the first name in each row of a generated table, and each command with its options. */
function generatedNames(page: string, text: string): string[] {
  return text.split(/^## /m).flatMap((section) => {
    const [heading = ''] = section.split('\n', 1);
    if (page === 'cli.md')
      return heading.startsWith('proxbox')
        ? [
            heading,
            ...matches(section, /^ {2}(?:-\w, )?(--[\w-]+)/gm).map((option) => `${heading} ${option}`),
          ]
        : [];
    const prefix = page === 'configuration.md' && heading !== 'Top level' ? `${heading}.` : '';
    return matches(section, /^\|(?:[^|`]*\|)? `([^`]+)`/gm).map((name) => prefix + name);
  });
}

/** Returns the routes, commands, options, keys, settings, metrics and kinds, and the fields and codes that the source has. */
export function referenceNames(): string[] {
  const identifiers = sourceIdentifiers();
  const names = globSync('docs/reference/*.md', { cwd: rootDir }).flatMap((file) => {
    const text = read(file);
    return text.startsWith('<!-- Generated')
      ? generatedNames(path.basename(file), text)
      : matches(text, /`([a-z]+[_A-Z]\w+)`/g).flatMap((name) => (identifiers.has(name) ? toField(name) : []));
  });
  return [...new Set(names)].sort();
}

/** Returns the names that exist today. A field also does if the pages have only stopped mentioning it. */
export function existingNames(): Set<string> {
  return new Set([...referenceNames(), ...[...sourceIdentifiers()].map(toField)]);
}

function sourceIdentifiers(): Set<string> {
  return new Set(
    globSync('src/**/*.ts', { cwd: rootDir }).flatMap((file) => read(file).match(/\b[a-z]+[_A-Z]\w+/g) ?? []),
  );
}
