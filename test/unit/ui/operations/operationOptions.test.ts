import assert from 'node:assert/strict';
import { snapshot } from '../../../../src/contract/operate/guest/snapshots.ts';
import { operationOptionsSchema } from '../../../../src/contract/operate/operationSchemas.ts';
import { optionChoicesSchema } from '../../../../src/contract/operate/optionChoices.ts';
import { validateText } from '../../../../src/contract/operate/optionDeclarations.ts';
import { optionRows } from '../../../../src/ui/operations/optionRows.ts';
import { sortForRun } from '../../../../src/ui/operations/runOrder.ts';

describe('the choices for an option', () => {
  it('are listed with their details, warnings and blockers', () => {
    const { choices } = optionChoicesSchema.parse({
      choices: [
        { value: 'free', detail: '30 GiB of memory free afterwards' },
        { value: 'full', detail: '2 GiB of memory short', hasWarning: true },
        { value: 'off', detail: '60 GiB of memory free afterwards', unavailableReason: 'is offline' },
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
  it('are started in VMID order and stopped in reverse', () => {
    const order = (operation: 'start' | 'shutdown') =>
      sortForRun(operation, [{ vmid: 102 }, { vmid: 110 }, { vmid: 101 }]).map(({ vmid }) => vmid);
    assert.deepEqual(
      [order('start'), order('shutdown')],
      [
        [101, 102, 110],
        [110, 102, 101],
      ],
    );
  });
});

describe('the options of an operation', () => {
  it('are validated the same way by the form and the schema', () => {
    const isAccepted = (name: unknown) => operationOptionsSchema('snapshot').safeParse({ name }).success;
    for (const name of ['before-upgrade', 'ab'])
      assert.deepEqual([validateText(snapshot.options.name, name), isAccepted(name)], [null, true], name);
    for (const name of ['a', 'current', '1st', 'two words', 'x'.repeat(41)]) {
      assert.notEqual(validateText(snapshot.options.name, name), null, name);
      assert.equal(isAccepted(name), false, name);
    }
    const defaults = snapshot.defaultOptions?.({ name: null }, new Date(2026, 11, 3, 4, 5));
    assert.deepEqual(defaults, { name: 'before-2026-12-03-0405' });
  });

  it('reject unknown keys, invalid values and missing required values', () => {
    const { error } = operationOptionsSchema('backup').safeParse({ storage: 'nas', mode: 'fast', force: 1 });
    assert.deepEqual(error?.issues.map(({ code, path }) => [code, ...path]).sort(), [
      ['invalid_value', 'mode'],
      ['unrecognized_keys'],
    ]);
    assert.equal(operationOptionsSchema('backup').safeParse({ storage: 'nas' }).success, true);
    for (const options of [{}, { storage: '' }, { storage: 'two\nlines' }, { storage: 7 }])
      assert.equal(
        operationOptionsSchema('backup').safeParse(options).success,
        false,
        JSON.stringify(options),
      );
    assert.equal(operationOptionsSchema('start').safeParse({ target: 'pve1' }).success, false);
  });
});
