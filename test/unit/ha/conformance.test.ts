import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { compareRun } from '../../support/haSimulation/conformance.ts';
import { readScenario } from '../../support/haSimulation/scenario.ts';
import { jsonFilesOrSkip, referenceData } from '../../support/referenceData.ts';

/** Recorded scenarios lie beside the project on machines that have them; the others have our own below. */
const folder = referenceData('pve-ha/scenarios/');

describe('recorded scenarios of the HA manager', () => {
  const files = jsonFilesOrSkip(folder);
  for (const file of files)
    it(`${file} goes as recorded, event by event`, () => {
      const text = readFileSync(new URL(file, folder), 'utf8');
      assert.equal(compareRun(readScenario(JSON.parse(text))).difference, null);
    });
});
