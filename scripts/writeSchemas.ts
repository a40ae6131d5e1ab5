// Writes the JSON schema of intent documents from the contract. A unit test checks that it is current.
// Usage: node scripts/writeSchemas.ts
import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { intentJsonSchema } from '../src/ui/documents/documentSchema.ts';

const file = fileURLToPath(new URL('../schemas/proxbox-intent.schema.json', import.meta.url));
writeFileSync(file, `${JSON.stringify(intentJsonSchema(), null, 2)}\n`);
