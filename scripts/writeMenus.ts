// Writes the context menus and the commands of guest operations to package.json. A unit test checks that they are current.
// Usage: node scripts/writeMenus.ts
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { type Manifest, withGeneratedMenus } from './lib/manifestMenus.ts';

const file = fileURLToPath(new URL('../package.json', import.meta.url));
const manifest = JSON.parse(readFileSync(file, 'utf8')) as Manifest;
writeFileSync(file, `${JSON.stringify(withGeneratedMenus(manifest), null, 2)}\n`);
