import assert from 'node:assert/strict';
import { netboxConfigSchema } from '../../../../src/contract/config/netboxConfig.ts';
import { keyToName } from '../../../../src/netbox/matching/match.ts';
import {
  assignedToInterface,
  nicWith,
  noteLabels,
  paths,
  putCluster,
  rowOf,
  syncAndAssertIdempotent,
  valuesOf,
  writtenValue,
} from '../../../support/netbox/existingData.ts';
import { fleetOf, update } from '../../../support/netbox/netboxFleet.ts';
import { describeOnNetBox } from '../../../support/netbox/netboxUnderTest.ts';

const { vms, interfaces, addresses } = paths;

const reporting = (...own: string[]) =>
  fleetOf({ guests: { 101: { parts: { nics: nicWith(101, ...own) } } } });

describeOnNetBox('IP addresses', (use, isReal) => {
  const rowsOf = async (host: string) =>
    (await use().all(addresses)).filter(({ address }) => String(address).startsWith(`${host}/`));
  const primary = async () => writtenValue((await use().getByName(vms, 'guest-101')).primary_ip4);

  it('asks about a reserved address, and adopting only assigns it', async () => {
    const netbox = use();
    const entered = { address: '10.50.0.105/23', status: 'reserved', dns_name: 'printer.example.net' };
    const id = await netbox.put(addresses, entered);
    const before = await rowOf(netbox, addresses, id);
    const { plan } = await syncAndAssertIdempotent(netbox, reporting('10.50.0.105/24'));
    assert.deepEqual(
      plan.possibleMatches.map(({ key }) => keyToName(key)),
      ['prod/101/net0/10.50.0.105'],
    );
    assert.deepEqual(
      { ...(await rowOf(netbox, addresses, id)), custom_fields: null },
      { ...before, custom_fields: null },
    );
    await syncAndAssertIdempotent(netbox, reporting('10.50.0.105/24'), { adopt: ['all'] });
    assert.equal(await primary(), id);
    await syncAndAssertIdempotent(netbox, reporting('10.50.0.7/24'));
    assert.deepEqual(await valuesOf(netbox, addresses, id, ...Object.keys(entered)), Object.values(entered));
  });

  it('keeps a fully qualified DNS name, and addresses of a family that the agent omits', async () => {
    const netbox = use();
    await update(netbox, reporting('10.1.0.5/24', '2001:db8::5/64'));
    const id = Number(await primary());
    assert.equal((await update(netbox, reporting('2001:db8::5/64'))).requestCounts.writes, 0);
    await netbox.change(addresses, id, { dns_name: 'host-101.example.net' });
    assert.equal((await update(netbox, reporting('10.1.0.5/24'))).requestCounts.writes, 0);
  });

  it('uses the configured VRF, else that of the prefix, and remarks on an unclear one', async () => {
    const netbox = use();
    const alpha = await netbox.put('/ipam/vrfs/', { name: 'Alpha' });
    const beta = await netbox.put('/ipam/vrfs/', { name: 'Beta' });
    await netbox.put('/ipam/prefixes/', { prefix: '172.16.0.0/12', status: 'container' });
    for (const [prefix, vrf] of [
      ['172.16.0.0/24', alpha],
      ['172.16.1.0/24', alpha],
      ['172.16.1.0/24', beta],
    ])
      await netbox.put('/ipam/prefixes/', { prefix, vrf });
    const existing = await netbox.put(addresses, { address: '172.16.0.1/24', vrf: alpha });
    const fleet = reporting('172.16.0.1/24', '172.16.0.2/24', '172.16.1.1/24', '192.0.2.1/24');
    const vrfsOf = (...hosts: string[]) =>
      Promise.all(hosts.map(async (host) => (await rowsOf(host)).map(({ vrf }) => writtenValue(vrf))));
    const { plan } = await syncAndAssertIdempotent(netbox, fleet);
    assert.deepEqual(
      [plan.possibleMatches.map(({ id }) => id), noteLabels(plan)],
      [[existing], ['172.16.1.1/24 on guest-101']],
    );
    assert.deepEqual(await vrfsOf('172.16.0.1', '172.16.0.2', '172.16.1.1', '192.0.2.1'), [
      [alpha],
      [alpha],
      [],
      [null],
    ]);
    await syncAndAssertIdempotent(netbox, reporting('172.16.1.1/24', '192.0.2.1/24'), {
      config: { vrfs: { prod: 'Beta' } },
    });
    assert.deepEqual(await vrfsOf('172.16.1.1', '192.0.2.1'), [[beta], [beta]]);
    const unknown = await update(netbox, reporting('192.0.2.9/24'), {
      config: { vrfs: { prod: 'Gamma' } },
      isDryRun: true,
    });
    assert.equal(unknown.plan.problems.length, 1);
  });

  it('reports addresses that NetBox correctly has elsewhere only as remarks', async () => {
    const netbox = use();
    await netbox.put(addresses, { address: '10.50.0.9/24', role: 'vrrp' });
    const other = await netbox.put(vms, { name: 'firewall', cluster: await putCluster(netbox, 'Other') });
    await netbox.put(addresses, {
      address: '10.50.0.8/24',
      ...assignedToInterface(await netbox.put(interfaces, { virtual_machine: other, name: 'eth0' })),
    });
    await netbox.put('/ipam/ip-ranges/', {
      start_address: '10.50.0.100/24',
      end_address: '10.50.0.199/24',
      mark_populated: true,
    });
    const fleet = reporting('10.50.0.9/24', '10.50.0.8/24', '10.50.0.150/24', '10.50.0.7/24');
    assert.equal((await syncAndAssertIdempotent(netbox, fleet)).outcome?.rejectedDuplicates?.length, 1);
    const { plan } = await update(netbox, fleet);
    assert.deepEqual([noteLabels(plan).length, plan.possibleMatches], [3, []]);
    assert.equal(await primary(), (await rowsOf('10.50.0.7'))[0]?.id);
  });

  if (isReal) return;

  it('stores an address twice where NetBox allows that', async () => {
    const netbox = use();
    Object.assign(netbox.standIn?.tables ?? {}, { enforcesGlobalUnique: false });
    await syncAndAssertIdempotent(
      netbox,
      fleetOf({
        guests: {
          101: { parts: { nics: nicWith(101, '10.1.0.5/24') } },
          102: { parts: { nics: nicWith(102, '10.1.0.5/24') } },
        },
      }),
    );
    assert.equal((await rowsOf('10.1.0.5')).length, 2);
  });

  it('neither adds nor removes addresses in excluded prefixes', async () => {
    const netbox = use();
    await update(netbox, reporting('10.1.0.5/24', '172.17.0.1/16'));
    const config = { excludePrefixes: ['172.16.0.0/12', '2001:db8::/32', '10.1.0.6'] };
    const { requestCounts: sent } = await update(
      netbox,
      reporting('10.1.0.5/24', '10.1.0.6/24', '172.18.0.1/16', '2001:db8::1/64'),
      { config },
    );
    assert.equal(sent.writes, 0);
    for (const bad of ['172.16.0.0/33', 'docker0', '10.1/8'])
      assert.equal(
        netboxConfigSchema.safeParse({ url: 'https://netbox', token: 't', excludePrefixes: [bad] }).success,
        false,
        bad,
      );
  });

  it('works with a token that cannot view VRFs, prefixes and ranges', async () => {
    const netbox = use();
    Object.assign(netbox.standIn ?? {}, {
      intercept: ({ path }: { path: string }) =>
        /vrfs|prefixes|ip-ranges/.test(path) ? { status: 403, body: '{"detail":"No."}' } : null,
    });
    await syncAndAssertIdempotent(netbox, reporting('10.1.0.5/24'));
    assert.equal((await rowsOf('10.1.0.5')).length, 1);
  });

  it('does not assign an existing address to an interface that NetBox rejected', async () => {
    const netbox = use();
    await netbox.put(addresses, { address: '10.1.0.5/24' });
    Object.assign(netbox.standIn ?? {}, {
      intercept: ({ method, path }: { method: string; path: string }) =>
        method === 'POST' && path === interfaces
          ? { status: 400, body: '{"name":["Not\\nthis one."]}' }
          : null,
    });
    const { outcome } = await update(netbox, reporting('10.1.0.5/24'), { adopt: ['all'] });
    assert.equal(
      outcome?.failed.find(({ change }) => change.kind === 'vmInterface')?.message,
      'name: Not this one.',
    );
    assert.deepEqual(
      netbox.standIn?.requests.filter(({ method, path }) => method === 'PATCH' && path === addresses),
      [],
    );
  });
});
