import assert from 'node:assert/strict';
import { describe, it } from 'mocha';
import { parseQuery } from '../../../../src/domain/queries/searchTerms.ts';
import { haResourceStateMessages } from '../../../../src/domain/states/haResourceStateMessages.ts';
import { storageStateMessages } from '../../../../src/domain/states/storageStateMessages.ts';
import { storageLabel } from '../../../../src/domain/text/labels.ts';
import { rejection } from '../../../../src/ui/operations/operationChecks.ts';
import { searchMessages } from '../../../../src/ui/search/searchMessages.ts';
import { commonMessages } from '../../../../src/ui/text/commonMessages.ts';
import {
  buildFleet,
  buildGuest,
  buildNode,
  buildResource,
  buildStorage,
  builtAtMs,
  joinFleets,
} from '../../../support/fleetBuilders.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { searchFleet } from '../../../support/searchFleet.ts';
import { openModel } from '../support.ts';

const prod = {
  ...buildFleet('prod'),
  resources: [
    buildResource(101, { name: 'web', state: 'error', node: 'pve2' }),
    buildResource(1010, { name: 'db-01' }),
  ],
  guests: [
    buildGuest(101, { name: 'web', node: 'pve2' }),
    buildGuest(1010, { name: 'db-01', tags: ['core'], pool: 'gold' }),
    buildGuest(300, { name: 'web old', haManaged: 'notManaged', status: 'stopped' }),
  ],
};

const { model } = openModel({ demo: joinFleets(prod, buildFleet('lab')) });
const ids = (query: string): string[] => searchFleet(model, query, builtAtMs).hits.map(({ id }) => id);

describe('search', () => {
  it('parses a query', () => {
    assert.deepEqual(parseQuery('db !state:error cluster:"my lab" "two words" vm:105'), [
      { key: null, value: 'db', negated: false },
      { key: 'state', value: 'error', negated: true },
      { key: 'cluster', value: 'my lab', negated: false },
      { key: null, value: 'two words', negated: false },
      { key: null, value: 'vm:105', negated: false },
    ]);
    assert.deepEqual(parseQuery('  '), []);
    assert.deepEqual(parseQuery('"open'), [{ key: null, value: 'open', negated: false }]);
  });

  it('shows every problem for an empty query', () => {
    assert.deepEqual(ids(''), ['cluster:demo.prod', 'ha:demo.prod/vm:101']);
  });

  it('puts exact ids first, then prefixes', () => {
    assert.deepEqual(ids('101'), ['ha:demo.prod/vm:101', 'guest:demo.lab/101', 'guest:demo.prod/1010']);
    assert.deepEqual(ids('is:guest vm:300'), ['guest:demo.prod/300']);
  });

  it('lists a guest with HA once, as its resource if that has the worse state', () => {
    assert.deepEqual(ids('vm:1010'), ['guest:demo.prod/1010']);
    assert.deepEqual(ids('cluster:prod web !old'), ['ha:demo.prod/vm:101']);
  });

  it('puts the worst problem first', () => {
    const guests = [
      buildGuest(300, { haManaged: 'notManaged', status: 'paused' }),
      buildGuest(301, { haManaged: 'notManaged', status: 'io-error' }),
    ];
    const fixture = openModel({ demo: { ...buildFleet('prod'), guests } });
    assert.deepEqual(
      searchFleet(fixture.model, 'is:problem is:guest', builtAtMs).hits.map(({ id }) => id),
      ['guest:demo.prod/301', 'guest:demo.prod/300'],
    );
  });

  it('does not match templates as stopped guests', () => {
    const guests = [
      buildGuest(300, { status: 'stopped' }),
      buildGuest(900, { status: 'stopped', template: true }),
    ];
    const fixture = openModel({ demo: { ...buildFleet('prod'), guests } });
    for (const query of ['state:stopped', 'is:stopped'])
      assert.deepEqual(
        searchFleet(fixture.model, query, builtAtMs).hits.map(({ id }) => id),
        ['guest:demo.prod/300'],
      );
  });

  it('finds by state, cluster, node, tag, pool and kind', () => {
    assert.deepEqual(ids('state:error is:ha'), ['ha:demo.prod/vm:101']);
    assert.ok(ids('cluster:lab').every((id) => id.includes('demo.lab')));
    assert.deepEqual(ids('cluster:prod node:pve2'), ['ha:demo.prod/vm:101', 'node:demo.prod/pve2']);
    assert.deepEqual(ids('tag:core'), ['guest:demo.prod/1010']);
    assert.deepEqual(ids('pool:gold'), ['guest:demo.prod/1010']);
    assert.deepEqual(ids('is:problem is:ha'), ['ha:demo.prod/vm:101']);
  });

  it('finds storages by name, node and kind', () => {
    const fixture = openModel({
      demo: {
        ...buildFleet('prod'),
        storages: [buildStorage('local-lvm', { usedRatio: 0.97 }), buildStorage('ceph', { node: null })],
      },
    });
    const found = (query: string) =>
      searchFleet(fixture.model, query, builtAtMs).hits.map(
        ({ label, description }) => `${label} | ${description}`,
      );
    assert.deepEqual(found('local-lvm'), [
      `${storageLabel({ name: 'local-lvm', node: 'pve1' })} | prod · ${commonMessages.storage()} · ${storageStateMessages.full({ percent: '97%' })}`,
    ]);
    assert.deepEqual(found('is:storage !node:pve1'), [
      `ceph | prod · ${commonMessages.storage()} · ${storageStateMessages.used({ percent: '40%' })}`,
    ]);
  });

  it('finds guests that should be running but are not', () => {
    const guests = [
      buildGuest(300, { haManaged: 'notManaged', status: 'stopped' }),
      buildGuest(301, { haManaged: 'notManaged', status: 'stopped' }),
      buildGuest(302, { haManaged: 'notManaged', status: 'io-error' }),
    ];
    const cluster = { missedStarts: [301] };
    const fixture = openModel({ demo: { ...buildFleet('prod', cluster), guests } });
    assert.deepEqual(
      searchFleet(fixture.model, 'is:down', builtAtMs).hits.map(({ id }) => id),
      ['guest:demo.prod/301', 'guest:demo.prod/302'],
    );
  });

  it('supports negated terms', () => {
    assert.deepEqual(ids('web cluster:prod !is:ha'), ['guest:demo.prod/300']);
    assert.ok(!ids('web !state:error').includes('ha:demo.prod/vm:101'));
  });

  it('treats quoted text as one phrase', () => {
    assert.deepEqual(ids('"web old"'), ['guest:demo.prod/300']);
    assert.deepEqual(ids('"old web"'), []);
  });

  it('shows the state and location, and an explanation for problems', () => {
    const [hit] = searchFleet(model, 'state:error is:ha', builtAtMs).hits;
    assert.deepEqual(
      [hit?.label, hit?.description, hit?.icon],
      ['web (VM 101)', `prod · pve2 · ${haResourceStateMessages.error()}`, 'error'],
    );
    assert.match(hit?.detail ?? '', messagePattern(haResourceStateMessages.errorExplanation));
    assert.deepEqual(hit?.target, { kind: 'guest', guestId: 'guest:demo.prod/101' });
    assert.equal(searchFleet(model, 'db-01', builtAtMs).hits[0]?.detail, null);
  });

  it('limits the results to 200 and counts the rest', () => {
    const guests = Array.from({ length: 450 }, (_, n) => buildGuest(1_000 + n));
    const many = openModel({ demo: { ...buildFleet('prod'), guests } }).model;
    const result = searchFleet(many, 'guest-1', builtAtMs);
    assert.equal(result.hits.length, 200);
    assert.equal(result.hint, searchMessages.moreResults({ count: result.total - 200 }));
    assert.ok(result.total > 400);
  });

  it('shows a hint instead of an empty list', () => {
    const { model: noActivity } = openModel({ demo: buildFleet('prod') });
    assert.equal(
      searchFleet(noActivity, 'no such thing', builtAtMs).hint,
      searchMessages.noResults({
        filters: 'state: cluster: node: tag: pool: snapshot: is:ha is:problem is:down is:stopped',
      }),
    );
    assert.equal(searchFleet(noActivity, '', builtAtMs).hint, searchMessages.noProblems());
    assert.equal(searchFleet(noActivity, 'prod', builtAtMs).hint, null);
  });

  it('escapes icon syntax in names', () => {
    const hostile = openModel({ demo: { ...buildFleet('prod'), nodes: [buildNode('$(zap)')] } }).model;
    assert.equal(searchFleet(hostile, 'zap', builtAtMs).hits[0]?.label, '\\$(zap)');
  });

  it('omits objects that the operation does not apply to, unless they are searched by name', () => {
    const found = (query: string) =>
      searchFleet(model, query, builtAtMs, new Map(), () => rejection('notApplicable', 'It is running.'))
        .hits;
    assert.deepEqual(found('is:guest'), []);
    assert.deepEqual(
      found('is:guest 1010').map(({ isDisabled }) => isDisabled),
      [true],
    );
  });

  it('lists hits that need a remedy after the usable ones, unless the user types a name', () => {
    const all = ids('is:guest');
    const readOnly = { reason: 'writesOff', text: '', remedy: 'turnOnWrites' } as const;
    const withReadOnly = (query: string, first: string | undefined) =>
      searchFleet(model, query, builtAtMs, new Map(), (id) => (id === first ? readOnly : null)).hits.map(
        ({ id }) => id,
      );
    assert.deepEqual(withReadOnly('is:guest', all[0]), [...all.slice(1), all[0]]);
    const typed = ids('is:guest 10');
    assert.ok(typed.length > 1);
    assert.deepEqual(withReadOnly('is:guest 10', typed[0]), typed);
  });

  it('lists disabled hits last, with the reason', () => {
    const all = ids('is:guest');
    const [first] = all;
    const rejectionFor = (id: string) => (id === first ? rejection('locked', 'It is locked.') : null);
    const { hits } = searchFleet(model, 'is:guest', builtAtMs, new Map(), rejectionFor);
    assert.deepEqual(
      hits.map(({ id }) => id),
      [...all.slice(1), first],
    );
    assert.deepEqual(
      [hits.at(-1)?.isDisabled, hits.at(-1)?.detail, hits[0]?.isDisabled],
      [true, 'It is locked.', false],
    );
    const remedy = 'turnOnWrites';
    const closed = { reason: 'writesOff', text: 'Writes to prod are off.', remedy } as const;
    const [hit] = searchFleet(model, 'is:guest', builtAtMs, new Map(), () => closed).hits;
    assert.deepEqual([hit?.isDisabled, hit?.detail], [false, closed.text]);
  });
});
