import assert from 'node:assert/strict';
import { breakingChanges } from './breakingChanges.ts';
import { schemaGuarantees } from './schemaGuarantees.ts';

const guest = {
  type: 'object',
  properties: { id: { type: 'number' }, note: { type: ['string', 'null'] } },
  required: ['id'],
} as const;
const answer = (schema: object): string[] => schemaGuarantees('GET /x', schema, 'answer');
const request = (schema: object): string[] => schemaGuarantees('POST /x', schema, 'request');

describe('the compatibility check', () => {
  it('allows additions', () => {
    const more = { ...guest, properties: { ...guest.properties, extra: { type: 'string' } } };
    assert.deepEqual(breakingChanges(answer(guest), answer(more)), []);
    assert.deepEqual(breakingChanges(request(guest), request(more)), []);
    assert.deepEqual(breakingChanges(['Command a'], ['Command a', 'Command b']), []);
  });

  it('reports a removed command and a removed response field', () => {
    assert.deepEqual(breakingChanges(['Command a'], ['Command b']), ['No longer true: Command a']);
    const less = { ...guest, properties: { id: { type: 'number' } } };
    assert.deepEqual(breakingChanges(answer(guest), answer(less)), ['GET /x no longer gives note']);
  });

  it('reports a removed response only if its schema was known', () => {
    assert.deepEqual(breakingChanges(answer({}), []), []);
    assert.deepEqual(breakingChanges(answer({ type: 'array' }), []), ['GET /x no longer gives value']);
  });

  it("reports a change in a route's permissions, except for new permissions", () => {
    const then = ['GET /keys lets in admin', 'GET /x lets in admin, view'];
    assert.deepEqual(
      breakingChanges(then, ['GET /keys lets in admin, robot', 'GET /x lets in admin, view']),
      [],
    );
    assert.deepEqual(breakingChanges(then, ['GET /keys lets in admin, view', 'GET /x lets in view, robot']), [
      'No longer true: GET /keys lets in admin',
      'No longer true: GET /x lets in admin, view',
    ]);
  });

  it('reports a field that became optional or changed its type', () => {
    assert.deepEqual(breakingChanges(answer(guest), answer({ ...guest, required: [] })), [
      'GET /x no longer always gives id',
    ]);
    const other = { ...guest, properties: { ...guest.properties, id: { type: ['number', 'null'] } } };
    assert.deepEqual(breakingChanges(answer(guest), answer(other)), [
      'GET /x gives id as null, and only gave number',
    ]);
  });

  it('reports new requirements and narrower limits in a request', () => {
    const demanding = {
      ...guest,
      properties: { ...guest.properties, why: { type: 'string' } },
      required: ['id', 'note', 'why'],
    };
    assert.deepEqual(breakingChanges(request(guest), request(demanding)), [
      'POST /x now demands note, which could be left out',
      'POST /x now demands why, which did not exist',
    ]);
    const listed = {
      ...guest,
      properties: { ...guest.properties, hosts: { type: 'array', items: { type: 'string' } } },
    };
    assert.deepEqual(breakingChanges(request(guest), request(listed)), []);
    const stricter = {
      ...guest,
      properties: { id: { type: 'number', maximum: 5 }, note: { type: 'string' } },
    };
    assert.deepEqual(breakingChanges(request(guest), request(stricter)), [
      'POST /x takes id with another maximum: Infinity became 5',
      'POST /x no longer takes null as note',
    ]);
  });

  it('resolves references and unions', () => {
    const kinds = {
      $ref: '#/$defs/any',
      $defs: {
        any: {
          anyOf: [
            {
              type: 'object',
              properties: { kind: { const: 'a' }, a: { type: 'number' } },
              required: ['kind', 'a'],
            },
            { type: 'object', properties: { kind: { const: 'b' } }, required: ['kind'] },
          ],
        },
      },
    };
    assert.deepEqual(answer(kinds).sort(), [
      'GET /x gives kind: string',
      'GET /x gives value: object',
      'GET /x may give a: number',
    ]);
  });
});
