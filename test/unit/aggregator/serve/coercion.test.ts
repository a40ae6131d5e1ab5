import assert from 'node:assert/strict';
import {
  coerceBool,
  coerceInt,
  coerceNumber,
  coerceText,
  getAliasedField,
} from '../../../../src/aggregator/serve/coercion.ts';

describe('type coercion for proxbox-api routes', () => {
  const integers: [unknown, number | null][] = [
    [true, 1],
    [false, 0],
    [0, 0],
    [7, 7],
    [-3, -3],
    [1.5, null],
    [Number.NaN, null],
    ['0', 0],
    ['42', 42],
    ['-1', null],
    ['+1', null],
    [' 1', null],
    ['1.0', null],
    ['', null],
    ['many', null],
    [null, null],
    [undefined, null],
    [{}, null],
    [[1], null],
  ];
  for (const [input, expected] of integers) {
    it(`reads ${JSON.stringify(input) ?? 'nothing'} as the integer ${expected}`, () =>
      assert.equal(coerceInt(input), expected));
  }

  const flags: [unknown, boolean | null][] = [
    [true, true],
    [false, false],
    [1, true],
    [0, false],
    [0.5, true],
    [-1, true],
    ['1', true],
    ['true', true],
    [' YES ', true],
    ['On', true],
    ['0', false],
    ['False', false],
    ['no', false],
    ['off', false],
    ['', false],
    ['  ', false],
    ['maybe', null],
    [null, null],
    [undefined, null],
    [{}, null],
    [Number.NaN, null],
  ];
  for (const [input, expected] of flags) {
    it(`reads ${JSON.stringify(input) ?? 'nothing'} as the flag ${expected}`, () =>
      assert.equal(coerceBool(input), expected));
  }

  it('accepts only strings as text', () => {
    assert.equal(coerceText('x'), 'x');
    assert.equal(coerceText(''), '');
    for (const other of [1, true, null, undefined, {}, ['x']]) assert.equal(coerceText(other), null);
  });

  it('reads decimal numbers, including zero', () => {
    assert.equal(coerceNumber(0), 0);
    assert.equal(coerceNumber(0.25), 0.25);
    assert.equal(coerceNumber('12.5'), 12.5);
    for (const other of [Number.POSITIVE_INFINITY, 'much', '', null, true, {}]) {
      assert.equal(coerceNumber(other), null);
    }
  });

  it('prefers the snake-case key, even if it is zero, over the kebab-case key', () => {
    assert.equal(getAliasedField({ max_restart: 0, 'max-restart': 3 }, 'max_restart', 'max-restart'), 0);
    assert.equal(getAliasedField({ 'max-restart': 3 }, 'max_restart', 'max-restart'), 3);
    assert.equal(getAliasedField({}, 'max_restart', 'max-restart'), undefined);
  });
});
