// Writes the context menus, the commands of guest operations and the language model tools to package.json.
// Unit tests check that they are current.
// Usage: node scripts/writeMenus.ts
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { type Manifest, withGeneratedMenus } from './lib/manifestMenus.ts';
import { withGeneratedTools } from './lib/manifestTools.ts';

const file = fileURLToPath(new URL('../package.json', import.meta.url));
const manifest = JSON.parse(readFileSync(file, 'utf8')) as Manifest;
writeFileSync(file, `${JSON.stringify(withGeneratedTools(withGeneratedMenus(manifest)), null, 2)}\n`);
