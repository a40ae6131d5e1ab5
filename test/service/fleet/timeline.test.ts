import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { apiErrorMessages } from '../../../src/aggregator/serve/apiErrorMessages.ts';
import { fleetSnapshotSchema } from '../../../src/contract/model/fleet.ts';
import {
  type FleetEvent,
  type FleetEvents,
  fleetEventsSchema,
} from '../../../src/contract/model/fleetEvent.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { formatEvent } from '../../unit/aggregator/collect/history/harness.ts';
import { configFor, request, type Service, startService } from '../harness.ts';

/** Polls until the result meets a condition. The test timeout ends it otherwise. */
async function eventually<T>(read: () => Promise<T>, isMet: (value: T) => boolean): Promise<T> {
  for (;;) {
    const value = await read();
    if (isMet(value)) return value;
    await sleep(50);
  }
}

describe('GET /fleet/events', () => {
  let folder: string;
  let service: Service;
  beforeEach(() => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-timeline-'));
  });
  afterEach(async () => {
    await service.stop();
    rmSync(folder, { recursive: true });
  });

  /** @param speed the simulation speed. Above 1, a busy machine can make the simulated daemons late. */
  const start = async (store: boolean, speed: number): Promise<void> => {
    service = await startService({
      simulator: { clusters: ['prod'], speed },
      config: (clusters) =>
        configFor(clusters, {
          history: { readAlways: true },
          ...(store ? { store: { sqlite: path.join(folder, 'store.db') } } : {}),
        }),
    });
    await eventually(
      () => ask(''),
      ({ recordingStarts: recorded }) => recorded.length === 1,
    );
  };
  const ask = async (query: string): Promise<FleetEvents> => {
    const reply = await service.request(`/fleet/events${query}`);
    assert.equal(reply.status, 200, reply.text);
    return parseResponse(fleetEventsSchema, reply.body);
  };
  const all = async (query = '?limit=1000'): Promise<FleetEvent[]> => (await ask(query)).events.reverse();
  const power = async (node: string, on: boolean): Promise<void> => {
    const { url, token } = service.simulator.admin;
    const reply = await fetch(`${url}/clusters/prod/nodes/${node}/power`, {
      method: 'POST',
      headers: { authorization: `Bearer ${token}` },
      body: JSON.stringify({ on }),
    });
    assert.ok(reply.ok, await reply.text());
  };

  it('records a node failure, its fencing and the recovery of its resources', async () => {
    await start(true, 15);
    const { guests } = await eventually(
      async () => parseResponse(fleetSnapshotSchema, (await service.request('/fleet')).body),
      (fleet) => fleet.guests.length > 0,
    );
    const onNode = guests
      .filter(({ node, status }) => node === 'px-05' && status === 'running')
      .map(({ vmid }) => vmid)
      .sort();
    assert.ok(guests.some(({ vmid, haManaged }) => onNode.includes(vmid) && haManaged === 'notManaged'));
    await power('px-05', false);
    const events = await eventually(all, (list) =>
      list.some(({ subject, to, node }) => subject === 'vm:1031' && to === 'started' && node !== 'px-05'),
    );
    const of = (subject: string): string[] =>
      events.filter((event) => event.subject === subject).map((event) => formatEvent(event));
    assert.deepEqual(of('node:px-05').slice(0, 3), [
      'node node:px-05 online@px-05>offline@px-05',
      'fencing node:px-05 offline@px-05>fence@px-05',
      'fencing node:px-05 fence@px-05>offline@px-05',
    ]);
    const states = events.filter(({ subject }) => subject === 'vm:1031').map(({ to }) => to);
    assert.equal(states[0], 'fence', String(states));
    assert.equal(states.at(-1), 'started');
    // Non-HA guests are recorded too, in the round in which their node went offline.
    const lostMs = events.find(({ to }) => to === 'offline')?.atMs;
    assert.deepEqual(
      events
        .filter(({ to, atMs }) => to === 'nodeLost' && atMs === lostMs)
        .map(({ vmid }) => vmid)
        .sort(),
      onNode,
    );
    assert.ok(events.every(({ to }) => to !== 'notQuorate' && to !== 'lost'));
    assert.equal(new Set(events.map(({ id }) => id)).size, events.length);

    // Filters return subsets of the same events.
    const guest = await all('?cluster=prod&sid=vm:1031&limit=1000');
    assert.ok(guest.length > 2);
    assert.ok(guest.every(({ vmid }) => vmid === 1031));
    const fenced = await all('?kind=fencing,master');
    assert.ok(fenced.every(({ kind }) => kind === 'fencing' || kind === 'master'));
    const page = await ask('?limit=3');
    assert.equal(page.persistence, 'store');
    assert.equal(page.caveat, null);
    assert.notEqual(page.next, null);
    const rest = await ask(`?limit=1000&before=${page.next}`);
    assert.equal(page.events.length + rest.events.length, (await ask('?limit=1000')).events.length);

    const csv = await fetch(`${service.url}/fleet/events/export?format=csv&kind=fencing`, {
      headers: { 'x-proxbox-api-key': 'a-key-of-at-least-thirty-two-characters' },
    });
    const lines = (await csv.text()).trimEnd().split('\r\n');
    assert.match(String(csv.headers.get('content-disposition')), /timeline\.csv/);
    assert.match(lines[0] ?? '', /^time,notBefore,end,cluster,kind,subject/);
    assert.equal(lines.length - 1, (await ask('?kind=fencing')).events.length);
    const json = await service.request('/fleet/events/export?format=json&kind=fencing');
    assert.deepEqual(json.body, (await ask('?kind=fencing')).events);
  });

  it('records only the loss and recovery of the connection while Proxmox is unreachable', async () => {
    await start(false, 1);
    await service.fault('prod', { kind: 'refuse' });
    await eventually(all, (list) => list.some(({ to }) => to === 'lost'));
    await service.fault('prod', { kind: 'none' });
    await service.request('/fleet/refresh', { method: 'POST' });
    await eventually(all, (list) => list.some(({ from }) => from === 'lost'));
    assert.deepEqual((await all()).filter(({ kind }) => kind !== 'task').map(formatEvent), [
      'reading reading null>read',
      'reading reading read>lost',
      'reading reading lost>read',
    ]);
    const { persistence: kept, caveat: notice } = await ask('');
    assert.equal(kept, 'memory');
    assert.equal(notice, apiErrorMessages.historyInMemory());
  });

  it('rejects invalid queries', async () => {
    await start(false, 1);
    for (const query of ['?kind=weather', '?sid=105', '?before=x', '?limit=0', '?since=-1', '?colour=red'])
      assert.equal((await service.request(`/fleet/events${query}`)).status, 422, query);
    assert.equal((await service.request('/fleet/events?cluster=nowhere')).status, 404);
    assert.equal((await request(`${service.url}/fleet/events`, { key: null })).status, 401);
    assert.equal((await service.request('/fleet/events/export?format=xml')).status, 422);
  });
});
