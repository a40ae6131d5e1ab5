import assert from 'node:assert/strict';
import { netboxSyncMessages } from '../../../../src/aggregator/netbox/netboxSyncMessages.ts';
import { netboxFindingMessages } from '../../../../src/netbox/netboxFindingMessages.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { fleetOf, update } from '../../../support/netbox/netboxFleet.ts';
import type { RequestInterceptor } from '../../../support/netbox/netboxStandIn.ts';
import { type NetBoxUnderTest, startStandIn } from '../../../support/netbox/netboxUnderTest.ts';

const vms = '/virtualization/virtual-machines/';

/** Replaces NetBox's response to every request. */
const respondWith =
  (status: number, body: string, headers: Record<string, string> = {}): RequestInterceptor =>
  () => ({ status, body, headers });

describe('a sync with a NetBox that fails or rejects requests', () => {
  let netbox: NetBoxUnderTest;

  beforeEach(async () => {
    netbox = await startStandIn();
  });
  afterEach(() => netbox.stop());

  const intercept = (interceptor: RequestInterceptor): void => {
    assert.ok(netbox.standIn);
    netbox.standIn.intercept = interceptor;
  };
  const guests = { 101: {}, 102: {}, 103: {}, 104: {} };

  it('reports a login page in front of NetBox', async () => {
    intercept(respondWith(200, '<!doctype html><title>Sign in</title>', { 'content-type': 'text/html' }));
    await assert.rejects(
      update(netbox, fleetOf()),
      messagePattern(netboxSyncMessages.htmlResponse, { status: 200, title: ' ("Sign in")' }),
    );
  });

  it('requests the version if a proxy removes the version header', async () => {
    await netbox.stop();
    netbox = await startStandIn({ release: '4.5', sendsVersionHeader: false });
    const { outcome } = await update(netbox, fleetOf({ guests }));
    assert.deepEqual(outcome?.failed, []);
    assert.partialDeepStrictEqual((await netbox.all(vms))[0], { role: { slug: 'virtual-machine-qemu' } });
  });

  it('rejects a version that is too old', async () => {
    intercept(respondWith(200, '{"results":[]}', { 'api-version': '4.4' }));
    await assert.rejects(
      update(netbox, fleetOf()),
      messagePattern(netboxSyncMessages.versionTooOld, { version: '4.4', minVersion: '4.5' }),
    );
  });

  it("does not treat a proxy's empty error response as a successful removal", async () => {
    await update(netbox, fleetOf({ guests: { 101: {} } }));
    intercept(({ method }) => (method === 'DELETE' ? { status: 503, body: '' } : null));
    await assert.rejects(
      update(netbox, fleetOf({ guests: { 101: { parts: { disks: [] } } } })),
      messagePattern(netboxSyncMessages.emptyError, { status: 503 }),
    );
  });

  it('does not follow a redirect to another host', async () => {
    const elsewhere = await startStandIn();
    intercept(respondWith(302, '', { location: `${elsewhere.url}/api/status/?next=secret` }));
    await assert.rejects(update(netbox, fleetOf()), (error: Error) => {
      assert.match(
        error.message,
        messagePattern(netboxSyncMessages.redirectedWithTarget, { target: `${elsewhere.url}/api/status/` }),
      );
      assert.doesNotMatch(error.message, /next=secret/);
      return true;
    });
    assert.deepEqual(elsewhere.standIn?.requests, []);
    await elsewhere.stop();
  });

  const failures = {
    'an error': {
      body: '{"error":"index row size exceeds maximum","exception":"OperationalError","netbox_version":"4.7.3"}',
      message: 'index row size exceeds maximum',
    },
    'a traceback page': {
      headers: { 'content-type': 'text/html' },
      body: '<!DOCTYPE html><html><head><title>IntegrityError at /api/</title></head><pre>Traceback</pre></html>',
      message: netboxSyncMessages.serverError({ title: ' ("IntegrityError at /api/")' }),
    },
  };
  for (const [what, { message, ...answer }] of Object.entries(failures))
    it(`writes everything except the object that causes ${what}`, async () => {
      intercept(({ method, path, body }) =>
        method === 'POST' && path === vms && JSON.stringify(body).includes('guest-103')
          ? { status: 500, ...answer }
          : null,
      );
      const { outcome } = await update(netbox, fleetOf({ guests }));
      const [rejected] = outcome?.failed ?? [];
      assert.deepEqual([rejected?.change.key, rejected?.message], ['vm:prod/103', message]);
      assert.deepEqual(
        (await netbox.all(vms)).map(({ name }) => name),
        ['guest-101', 'guest-102', 'guest-104'],
      );
      assert.equal((await netbox.all('/ipam/ip-addresses/')).length, 4);
    });

  it('writes the rest if the token lacks the permission for one kind', async () => {
    intercept(({ method, path }) =>
      method === 'POST' && path === '/virtualization/virtual-disks/'
        ? { status: 403, body: '{"detail":"You do not have permission to perform this action."}' }
        : null,
    );
    const { outcome } = await update(netbox, fleetOf({ guests }));
    assert.deepEqual(
      [...new Set(outcome?.failed.map(({ change, message }) => `${change.kind}: ${message}`))],
      ['disk: You do not have permission to perform this action.'],
    );
    assert.equal((await netbox.all('/virtualization/interfaces/')).length, 4);
    const requests = netbox.standIn?.requests.filter(
      ({ path, method }) => method === 'POST' && path.includes('disks'),
    );
    assert.equal(requests?.length, 1);
  });

  it('writes no untrackable objects if the token cannot create custom fields', async () => {
    intercept(({ method, path }) =>
      method === 'POST' && path === '/extras/custom-fields/'
        ? { status: 403, body: '{"detail":"You do not have permission to perform this action."}' }
        : null,
    );
    const { outcome } = await update(netbox, fleetOf({ guests }));
    assert.deepEqual(
      outcome?.failed.slice(0, 4).map(({ change, message }) => `${change.label}: ${message}`),
      [
        'proxbox: You do not have permission to perform this action.',
        'proxmox_vm_id: You do not have permission to perform this action.',
        'proxbox_owned: You do not have permission to perform this action.',
        `prod: ${netboxSyncMessages.customFieldFailed({ name: 'proxbox' })}`,
      ],
    );
    assert.deepEqual(await netbox.all(vms), []);
    intercept(() => null);
    assert.deepEqual((await update(netbox, fleetOf({ guests }))).outcome?.failed, []);
    assert.equal((await netbox.all(vms)).length, 4);
  });

  it('reports the objects that the token cannot remove', async () => {
    await update(netbox, fleetOf({ guests }));
    intercept(({ method }) =>
      method === 'DELETE'
        ? { status: 403, body: '{"detail":"You do not have permission to perform this action."}' }
        : null,
    );
    const { outcome } = await update(
      netbox,
      fleetOf({ guests: { ...guests, 101: { parts: { disks: [] } } } }),
    );
    assert.deepEqual(
      outcome?.failed.map(({ change, message }) => `${change.label} ${message}`),
      [
        `guest-101 scsi0 ${netboxSyncMessages.removalFailed({ reason: 'You do not have permission to perform this action.' })}`,
      ],
    );
  });

  it('skips a kind that the token cannot list', async () => {
    intercept(({ method, path }) =>
      method === 'GET' && path === '/virtualization/virtual-disks/'
        ? { status: 403, body: '{"detail":"You do not have permission to perform this action."}' }
        : null,
    );
    await update(netbox, fleetOf({ guests }));
    const { plan, outcome } = await update(netbox, fleetOf({ guests }));
    assert.deepEqual(outcome?.failed, []);
    assert.deepEqual(
      plan.problems.map(({ label, text }) => `${label} ${text}`),
      [
        `${netboxFindingMessages.allObjectsOfKind({ kind: 'disk' })} ${netboxFindingMessages.kindSkipped({ reason: netboxSyncMessages.listFailed({ reason: 'You do not have permission to perform this action.' }) })}`,
      ],
    );
    assert.deepEqual(await netbox.all(vms).then((rows) => rows.length), 4);
  });

  for (const release of ['4.6', '4.7'] as const)
    it(`reports an object that was deleted during a write to ${release}, and recreates it next time`, async () => {
      await netbox.stop();
      netbox = await startStandIn({ release });
      await update(netbox, fleetOf({ guests }));
      const { id } = await netbox.getByName(vms, 'guest-102');
      intercept(({ method, path }) => {
        if (method === 'PATCH' && path === vms) netbox.standIn?.tables.remove(vms, [{ id }]);
        return null;
      });
      const stopped = fleetOf({
        guests: { ...guests, 101: { status: 'stopped' }, 102: { status: 'stopped' } },
      });
      const { outcome } = await update(netbox, stopped);
      assert.deepEqual(
        outcome?.failed.map(({ change }) => change.key),
        ['vm:prod/102'],
      );
      assert.deepEqual(
        outcome?.written.map(({ key }) => key),
        ['vm:prod/101'],
      );
      intercept(() => null);
      await update(netbox, stopped);
      assert.equal((await netbox.all(vms)).length, 4);
    });

  it('reaches the same result after an interrupted sync, without duplicates', async () => {
    const fleet = fleetOf({ guests: { 101: {}, 102: { name: 'guest-101', tags: ['a', 'b'] } } });
    const snapshot = async (): Promise<string[]> => {
      const rows = await Promise.all(
        [
          vms,
          '/virtualization/interfaces/',
          '/virtualization/virtual-disks/',
          '/dcim/mac-addresses/',
          '/ipam/ip-addresses/',
          '/extras/tags/',
        ].map(netbox.all),
      );
      return rows
        .flat()
        .map((row) => String(row.name ?? row.mac_address ?? row.address))
        .sort();
    };
    await update(netbox, fleet);
    const expected = await snapshot();
    const writes = netbox.standIn?.requests.filter(({ method }) => method !== 'GET').length ?? 0;
    assert.ok(writes > 10);
    for (let last = 0; last <= writes; last += 3) {
      await netbox.stop();
      netbox = await startStandIn();
      let sent = 0;
      intercept(({ method }) => {
        if (method !== 'GET') sent += 1;
        // Simulate a broken connection with an unreadable response.
        return sent > last ? { status: 502, body: '<html>' } : null;
      });
      await update(netbox, fleet).catch(() => undefined);
      intercept(() => null);
      const { outcome } = await update(netbox, fleet);
      assert.deepEqual(outcome?.failed, []);
      assert.deepEqual(await snapshot(), expected, `interrupted after ${last} writes`);
      assert.deepEqual((await update(netbox, fleet)).plan.changes, []);
    }
  });
});
