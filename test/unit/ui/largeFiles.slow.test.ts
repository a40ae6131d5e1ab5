import assert from 'node:assert/strict';
import { ConfigError, parseConfigText } from '../../../src/aggregator/config/parseConfig.ts';
import { configFileMessages } from '../../../src/contract/config/configFileMessages.ts';
import { sourceMessages } from '../../../src/contract/source/sourceMessages.ts';
import { parseSource } from '../../../src/contract/source/sourceTree.ts';
import { parseIntent } from '../../../src/ui/documents/parseIntent.ts';
import { parsePlanFile } from '../../../src/ui/recovery/planFile.ts';

const max = 210_000;

describe('a file with very many items', () => {
  it('is refused as a document', () => {
    const { findings } = parseIntent(`guests:\n${'- 1\n'.repeat(480_000)}`, 'yaml');
    assert.equal(findings[0]?.message, sourceMessages.tooManyItems({ max }));
  });

  it('is refused as a recovery plan, although no list or map has that many', () => {
    const text = JSON.stringify(Array.from({ length: 110_000 }, () => ({ a: 1 })));
    assert.partialDeepStrictEqual(parsePlanFile('plan.json', text), [
      { message: sourceMessages.tooManyItems({ max }) },
    ]);
  });

  it('is refused as a configuration', () => {
    assert.throws(
      () => parseConfigText(`[${'1,'.repeat(max)}1]`),
      new ConfigError([
        configFileMessages.atPosition({
          line: 1,
          column: 2 * max + 1,
          problem: sourceMessages.tooManyItems({ max }),
        }),
      ]),
    );
  });

  it('is parsed if it has as many HA rules and resources as a document may have', () => {
    const resources = Array.from({ length: 1_000 }, (_, index) => 100 + index);
    const rules = Array.from({ length: 200 }, (_, index) => ({ name: `rule${index}`, resources }));
    assert.deepEqual(parseSource(JSON.stringify({ ha_rules: rules }), 'json').errors, []);
  });
});
