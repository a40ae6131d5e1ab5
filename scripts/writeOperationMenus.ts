// Writes the commands and menus of guest operations to package.json. A unit test checks that they are current.
// Usage: node scripts/writeOperationMenus.ts
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { type Manifest, withOperationMenus } from './lib/operationMenus.ts';

const file = fileURLToPath(new URL('../package.json', import.meta.url));
const manifest = JSON.parse(readFileSync(file, 'utf8')) as Manifest;
writeFileSync(file, `${JSON.stringify(withOperationMenus(manifest), null, 2)}\n`);
