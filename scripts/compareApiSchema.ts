// Lists what has changed in the routes that the product uses, between the recorded API schema and another one.
import { readFileSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { brotliCompressSync } from 'node:zlib';
import {
  findChanges,
  findUnsupported,
  type RecordedSchema,
} from '../test/support/apiSchema/compareSchemas.ts';
import { type RouteFacts, readRouteFacts } from '../test/support/apiSchema/schemaFacts.ts';
import { usedRoutes } from '../test/support/apiSchema/usedRoutes.ts';
import { readCompressedFixture } from '../test/support/fixtureFiles.ts';

const used = usedRoutes();

function readInput(): { routes: RouteFacts; release: string | undefined } {
  try {
    const { values, positionals } = parseArgs({
      allowPositionals: true,
      options: { record: { type: 'string' } },
    });
    const [file] = positionals;
    if (file === undefined) throw new Error('A file is required.');
    const routes = readRouteFacts(readFileSync(file, 'utf8'), used.keys());
    if (Object.keys(routes).length === 0) throw new Error(`${file} has no route of Proxmox VE.`);
    return { routes, release: values.record };
  } catch (error) {
    const reason = error instanceof Error ? error.message : error;
    process.stderr.write(
      `Cannot read the schema: ${reason}\nUsage: npm run -s api-schema -- APIDOC_JS [--record RELEASE]\n`,
    );
    process.exit(2);
  }
}

const { routes, release } = readInput();
const recorded = readCompressedFixture<RecordedSchema>('apiSchema');
const changes = Object.entries(findChanges(recorded.routes, routes));
const unsupported = findUnsupported(used, routes);
const lines = [
  ...changes.flatMap(([route, facts]) => [route, ...facts.map((fact) => `  ${fact}`)]),
  ...unsupported.map((name) => `Used, but not in this schema: ${name}`),
  `${changes.length} of ${used.size} routes differ from Proxmox VE ${recorded.release}.`,
];
process.stdout.write(`${lines.join('\n')}\n`);
if (release === undefined) process.exitCode = changes.length + unsupported.length === 0 ? 0 : 1;
else
  writeFileSync(
    new URL('../test/support/fixtures/apiSchema.json.br', import.meta.url),
    brotliCompressSync(JSON.stringify({ release, routes } satisfies RecordedSchema)),
  );
