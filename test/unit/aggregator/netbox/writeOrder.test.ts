import assert from 'node:assert/strict';
import { setImmediate as turn } from 'node:timers/promises';
import { forEachInWriteOrder } from '../../../../src/aggregator/netbox/write/writeOrder.ts';
import type { NetBoxKind } from '../../../../src/netbox/kinds.ts';
import { netboxChangeMessages } from '../../../../src/netbox/netboxChangeMessages.ts';
import type { Change } from '../../../../src/netbox/reconcile/plan.ts';
import { fleetOf, update } from '../../../support/netbox/netboxFleet.ts';
import { startStandIn } from '../../../support/netbox/netboxUnderTest.ts';

function creation(kind: NetBoxKind, ...named: NetBoxKind[]): Change {
  return {
    action: 'create',
    kind,
    key: kind,
    id: null,
    cluster: 'prod',
    subject: null,
    label: kind,
    reason: netboxChangeMessages.notInNetBox(),
    fields: named.map((ref) => ({
      field: ref,
      before: null,
      after: { ref },
      afterText: ref,
      isDeferred: false,
    })),
  };
}

const defaultChanges = [
  creation('device'),
  creation('vm'),
  creation('vmInterface', 'vm'),
  creation('ipAddress', 'vmInterface'),
  creation('disk', 'vm'),
  creation('snapshot', 'vm'),
];

/** Starts writing the changes. Each kind runs until the test finishes it. */
function write(changes = defaultChanges) {
  const inFlight = new Map<NetBoxKind, { resolve(): void; reject(error: Error): void }>();
  const completion = forEachInWriteOrder(changes, async (kind) => {
    if (!changes.some((change) => change.kind === kind)) return;
    const work = new Promise<void>((resolve, reject) => inFlight.set(kind, { resolve, reject }));
    await work.finally(() => inFlight.delete(kind));
  });
  /** Finishes a kind, and returns the kinds that are then running. */
  const end = async (kind: NetBoxKind, failure?: Error): Promise<NetBoxKind[]> => {
    await turn();
    const work = inFlight.get(kind) ?? assert.fail(`${kind} is not being written`);
    if (failure === undefined) work.resolve();
    else work.reject(failure);
    await turn();
    return [...inFlight.keys()].sort();
  };
  return { completion, end };
}

describe('the write order for NetBox', () => {
  it('writes devices before VMs, and then each kind as soon as its dependencies exist', async () => {
    const { end } = write();
    assert.deepEqual(await end('device'), ['vm']);
    assert.deepEqual(await end('vm'), ['snapshot', 'vmInterface']);
    assert.deepEqual(await end('vmInterface'), ['disk', 'ipAddress', 'snapshot']);
  });

  it('writes tags first, and independent kinds concurrently', async () => {
    const { end } = write([
      ...[creation('tag'), creation('customField'), creation('manufacturer'), creation('site')],
      ...[creation('deviceType', 'manufacturer'), creation('cluster'), creation('device')],
      ...[creation('deviceInterface'), creation('vm'), creation('ipAddress')],
    ]);
    assert.deepEqual(await end('customField'), ['tag']);
    assert.deepEqual(await end('tag'), ['manufacturer', 'site']);
    assert.deepEqual(await end('manufacturer'), ['deviceType', 'site']);
    assert.deepEqual(await end('deviceType'), ['site']);
    assert.deepEqual(await end('site'), ['cluster']);
    assert.deepEqual(await end('cluster'), ['device']);
    assert.deepEqual(await end('device'), ['deviceInterface', 'vm']);
    assert.deepEqual(await end('vm'), ['deviceInterface']);
    assert.deepEqual(await end('deviceInterface'), ['ipAddress']);
  });

  it('writes cluster and node records alongside the VMs, and guest records after them', async () => {
    const { end } = write(
      (['cluster', 'device', 'vm', 'pluginStorage', 'pluginNode', 'vmState'] as const).map((kind) =>
        creation(kind),
      ),
    );
    assert.deepEqual(await end('cluster'), ['device', 'pluginStorage']);
    assert.deepEqual(await end('device'), ['pluginNode', 'pluginStorage', 'vm']);
    assert.deepEqual(await end('vm'), ['pluginNode', 'pluginStorage', 'vmState']);
  });

  it('starts nothing after a failure, and rejects once the running work has finished', async () => {
    const { completion, end } = write();
    const errors: unknown[] = [];
    completion.catch((error: unknown) => errors.push(error));
    const failure = new Error('no answer');
    await end('device');
    await end('vm');
    assert.deepEqual([await end('snapshot', failure), errors], [['vmInterface'], []]);
    assert.deepEqual([await end('vmInterface'), errors], [[], [failure]]);
  });

  it("uses a new connection for each batch, so that NetBox's workers share the load", async () => {
    const netbox = await startStandIn();
    try {
      await update(netbox, fleetOf({ guests: { 101: {} } }));
      const writes = netbox.standIn?.requests.filter(({ method }) => method !== 'GET') ?? [];
      assert.ok(writes.length > 10);
      assert.equal(new Set(writes.map(({ connection }) => connection)).size, writes.length);
    } finally {
      await netbox.stop();
    }
  });
});
