import assert from 'node:assert/strict';
import { snapshot } from '../../../../src/contract/operate/guest/snapshots.ts';
import { optionChoicesSchema } from '../../../../src/contract/operate/optionChoices.ts';
import { textFault } from '../../../../src/contract/operate/verbOption.ts';
import { verbOptionsSchema } from '../../../../src/contract/operate/verbs.ts';
import { optionRows } from '../../../../src/ui/operations/optionRows.ts';
import { inRunOrder } from '../../../../src/ui/operations/runOrder.ts';

describe('what an option of a verb can be', () => {
  it('is listed with what speaks for and against each, as text', () => {
    const { choices } = optionChoicesSchema.parse({
      choices: [
        { value: 'free', detail: '30 GiB of memory free afterwards' },
        { value: 'full', detail: '2 GiB of memory short', is_doubtful: true },
        { value: 'off', detail: '60 GiB of memory free afterwards', obstacle: 'is offline' },
        { detail: 'a row of a newer server' },
      ],
    });
    assert.deepEqual(
      optionRows(choices).map(({ label, description }) => [label, description]),
      [
        ['free', '30 GiB of memory free afterwards'],
        ['full', '$(warning) 2 GiB of memory short'],
        ['off', '$(circle-slash) is offline'],
      ],
    );
  });
});

describe('several guests', () => {
  it('are started by number, and stopped backwards', () => {
    const order = (verb: 'start' | 'shutdown') =>
      inRunOrder(verb, [{ vmid: 102 }, { vmid: 110 }, { vmid: 101 }]).map(({ vmid }) => vmid);
    assert.deepEqual(
      [order('start'), order('shutdown')],
      [
        [101, 102, 110],
        [110, 102, 101],
      ],
    );
  });
});

describe('the options of a verb', () => {
  it('are read as the form asks for them: a snapshot has a name that Proxmox takes', () => {
    const isTaken = (name: unknown) => verbOptionsSchema('snapshot').safeParse({ name }).success;
    for (const name of ['before-upgrade', 'ab'])
      assert.deepEqual([textFault(snapshot.takes.name, name), isTaken(name)], [null, true], name);
    for (const name of ['a', 'current', '1st', 'two words', 'x'.repeat(41)]) {
      assert.notEqual(textFault(snapshot.takes.name, name), null, name);
      assert.equal(isTaken(name), false, name);
    }
    const begun = snapshot.suggested?.({ name: null }, new Date(2026, 11, 3, 4, 5));
    assert.deepEqual(begun, { name: 'before-2026-12-03-0405' });
  });

  it('are nothing else, and left out only where that is declared', () => {
    const { error } = verbOptionsSchema('backup').safeParse({ storage: 'nas', mode: 'fast', force: 1 });
    assert.deepEqual(error?.issues.map(({ code, path }) => [code, ...path]).sort(), [
      ['invalid_value', 'mode'],
      ['unrecognized_keys'],
    ]);
    assert.equal(verbOptionsSchema('backup').safeParse({ storage: 'nas' }).success, true);
    for (const options of [{}, { storage: '' }, { storage: 'two\nlines' }, { storage: 7 }])
      assert.equal(verbOptionsSchema('backup').safeParse(options).success, false, JSON.stringify(options));
    assert.equal(verbOptionsSchema('start').safeParse({ target: 'pve1' }).success, false);
  });
});
