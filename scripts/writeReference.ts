// Writes docs/reference from the extension's manifest and the programs' help. A unit test checks that it is current.
import { writeFileSync } from 'node:fs';
import { referencePages } from './lib/referencePages.ts';

for (const [file, text] of await referencePages()) writeFileSync(file, text);
