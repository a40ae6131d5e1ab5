import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { formerPageTypes, pageTypes, sharedPanelType } from '../../../src/ui/host/pageTypes.ts';

describe('page types', () => {
  it('match the activation events in package.json', () => {
    const manifest: { activationEvents: string[] } = JSON.parse(
      readFileSync(new URL('../../../package.json', import.meta.url), 'utf8'),
    );
    const restored = manifest.activationEvents.flatMap(
      (event) => /^onWebviewPanel:(.*)$/.exec(event)?.[1] ?? [],
    );
    assert.deepEqual(
      [sharedPanelType, ...pageTypes, ...Object.keys(formerPageTypes)].sort(),
      restored.sort(),
    );
  });
});
