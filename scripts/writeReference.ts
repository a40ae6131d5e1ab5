// Writes the generated pages of docs/reference. A unit test checks that they are current.
import { writeFileSync } from 'node:fs';
import { referencePages } from './lib/referencePages.ts';

for (const [file, text] of await referencePages()) writeFileSync(file, text);
