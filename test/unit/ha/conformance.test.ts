import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { compareRun } from '../../support/haSimulation/conformance.ts';
import { readScenario } from '../../support/haSimulation/scenario.ts';
import { jsonFilesOrSkip, referenceData } from '../../support/referenceData.ts';

/** Recorded scenarios. The folder is outside the repository and may be missing. */
const folder = referenceData('pve-ha/scenarios/');

describe('recorded scenarios of the HA manager', () => {
  const files = jsonFilesOrSkip(folder);
  for (const file of files)
    it(`${file} matches the recording event by event`, () => {
      const text = readFileSync(new URL(file, folder), 'utf8');
      assert.equal(compareRun(readScenario(JSON.parse(text))).difference, null);
    });
});
