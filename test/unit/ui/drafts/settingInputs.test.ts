import assert from 'node:assert/strict';
import {
  diskSize,
  formatMib,
  parseAddress,
  parseMemory,
  parseName,
  tagEdit,
} from '../../../../src/ui/drafts/settingInputs.ts';
import type { InputParser } from '../../../../src/ui/forms/formFields.ts';

function assertParses<T>(
  parse: InputParser<T>,
  valid: Readonly<Record<string, T>>,
  invalid: readonly string[],
): void {
  for (const [text, value] of Object.entries(valid)) assert.deepEqual(parse(text), { value }, text);
  for (const text of invalid) assert.ok('error' in parse(text), text);
}

describe('the values that a user types', () => {
  it('accept memory in GiB or with a unit', () => {
    assertParses(parseMemory, { 16: 16_384, '512 MiB': 512, '4 GiB': 4096, '1.5g': 1536, ' 64M ': 64 }, [
      '',
      '4M',
      '-1',
      '1e3',
      '4 GiB more',
      '99999T',
    ]);
  });

  it('accept only a larger disk, as a size or an increase', () => {
    assertParses(diskSize(32), { 40: 40, '+8': 40, '1T': 1024, '+512M': 32.5 }, [
      '',
      '32',
      '16',
      '-8',
      '+0',
      '4+0',
      '34359738368',
    ]);
  });

  it('accept DNS names', () => {
    assertParses(parseName, { ' db-2 ': 'db-2' }, ['', 'db_2', 'a b', '-a']);
  });

  it('accept DHCP, or an address with its prefix length', () => {
    const valid = { DHCP: 'dhcp', ' 10.0.0.5/24': '10.0.0.5/24' };
    assertParses(parseAddress, valid, ['', '10.0.0.5', '10.0.0.256/24', '10.0.0.5/33', '10.0.0.5/24,tag=3']);
  });

  it('turn an edited tag list into additions and removals', () => {
    const valid = {
      'web, new;new': { added: ['new'], removed: ['db'] },
      'web db -old -db': { added: [], removed: ['db', 'old'] },
      '': { added: [], removed: ['web', 'db'] },
    };
    assertParses(tagEdit(['web', 'db']), valid, ['web ä', '-', '--x', 'a=b']);
  });

  it('are shown without rounding', () => {
    assert.deepEqual([512, 1536, 2049, 131_072].map(formatMib), [
      '512 MiB',
      '1.5 GiB',
      '2049 MiB',
      '128 GiB',
    ]);
  });
});
