// Fails when an import breaks the dependency rules in lib/importRules.ts. Part of `npm run check`.
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { importsOf, importViolations } from './lib/importRules.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const files = ['src', 'webview'].flatMap((folder) =>
  readdirSync(path.join(root, folder), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.ts'))
    .map((name) => `${folder}/${name.split(path.sep).join('/')}`),
);
const violations = importViolations(
  files.flatMap((file) => importsOf(file, readFileSync(path.join(root, file), 'utf8'))),
);
for (const violation of violations) console.error(violation);
process.exitCode = violations.length === 0 ? 0 : 1;
