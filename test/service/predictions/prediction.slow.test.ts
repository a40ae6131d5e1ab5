import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { routes } from '../../../src/contract/fleet/routes.ts';
import { fleetSnapshotSchema } from '../../../src/contract/model/fleet.ts';
import {
  type MaintenanceReadiness,
  maintenanceReadinessSchema,
} from '../../../src/contract/model/maintenance.ts';
import type { PlacementExplanation } from '../../../src/contract/model/placementExplanation.ts';
import type { WhatIf } from '../../../src/contract/model/whatIf.ts';
import { fromWire } from '../../../src/contract/wireNames.ts';
import { missingDataMessages } from '../../../src/ha/checks/missingDataMessages.ts';
import { explanationMessages } from '../../../src/ha/prediction/explanationMessages.ts';
import { predictionMessages } from '../../../src/ha/prediction/predictionMessages.ts';
import { readinessMessages } from '../../../src/ha/prediction/readinessMessages.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { type Service, serviceKey, startService } from '../harness.ts';

/** Posts to a prediction route. */
async function predict<Reply>(
  service: Service,
  path: string,
  body: unknown,
): Promise<{ status: number; body: Reply; text: string }> {
  const route = Object.values(routes).find((candidate) => candidate.path === path) ?? assert.fail(path);
  const reply = await fetch(`${service.url}${path}`, {
    method: 'POST',
    headers: { 'x-proxbox-api-key': serviceKey },
    body: JSON.stringify(body),
  });
  const text = await reply.text();
  return { status: reply.status, text, body: fromWire(route.reply, JSON.parse(text)) as Reply };
}

/** Polls slowly enough for the rate limit until the condition is met. The test timeout ends it otherwise. */
async function eventually<T>(read: () => Promise<T>, isMet: (value: T) => boolean): Promise<T> {
  for (;;) {
    const value = await read();
    if (isMet(value)) return value;
    await sleep(100);
  }
}

/** Waits until the cluster is fully read, because on a busy machine the first predictions have unknowns. */
async function startLab(speed: number): Promise<Service> {
  const service = await startService({ simulator: { clusters: ['lab'], speed } });
  await eventually(
    () => predict<WhatIf>(service, '/fleet/what-if', { cluster: 'lab', nodes: ['pve1'] }),
    ({ status, body }) => status === 200 && body.missingInputs.length === 0,
  );
  return service;
}

describe('predictions over HTTP', () => {
  let service: Service;
  before(async () => {
    service = await startLab(1);
  });
  after(() => service.stop());

  const post = <Reply>(path: string, body: unknown) => predict<Reply>(service, path, body);
  const ask = (body: unknown) => post<WhatIf>('/fleet/what-if', body);

  it('predict the failure of each node without changing anything', async () => {
    for (const node of ['pve1', 'pve2', 'pve3']) {
      const { status, body, text } = await ask({ cluster: 'lab', nodes: [node] });
      assert.equal(status, 200, text);
      assert.equal(body.quorum.remainsQuorate, true, text);
      assert.ok(
        body.resources.every(({ outcome }) => outcome !== 'unknown'),
        text,
      );
      assert.ok(body.timeline.length > 1);
    }
    const dongle = (await ask({ cluster: 'lab', nodes: ['pve3'] })).body.resources.find(
      ({ sid }) => sid === 'vm:104',
    );
    assert.deepEqual(
      [dongle?.outcome, dongle?.reason],
      ['stuck', predictionMessages.groupAllowsOnly({ group: 'dongle', nodes: 'pve3' })],
    );
    assert.equal((await ask({ cluster: 'lab', nodes: ['pve1', 'pve2'] })).body.quorum.remainsQuorate, false);
  });

  it('reject unknown clusters and invalid requests', async () => {
    assert.equal((await ask({ cluster: 'nowhere', nodes: ['pve1'] })).status, 404);
    assert.equal((await ask({ cluster: 'lab', nodes: [] })).status, 422);
    assert.equal((await ask({ cluster: 'lab', nodes: ['pve1'], apply: true })).status, 422);
    const { body } = await ask({ cluster: 'lab', nodes: ['pve9'] });
    assert.match(
      body.missingInputs.join(),
      messagePattern(missingDataMessages.nodeNotFound, { node: 'pve9' }),
    );
    assert.equal(body.isExact, false);
  });

  it('check whether a node is ready for maintenance', async () => {
    const check = (body: unknown) => post<MaintenanceReadiness>('/fleet/maintenance-readiness', body);
    const { status, body, text } = await check({ cluster: 'lab', node: 'pve3' });
    assert.equal(status, 200, text);
    assert.deepEqual([body.verdict, body.drain.state], ['blocked', 'inUse'], text);
    assert.match(
      body.reasons.join(' '),
      messagePattern(readinessMessages.resourceCannotMove, {
        guest: /VM 104.*?/,
        reason: predictionMessages.groupAllowsOnly({ group: 'dongle', nodes: 'pve3' }),
      }),
    );
    assert.equal((await check({ cluster: 'nowhere', node: 'pve1' })).status, 404);
    assert.equal((await check({ cluster: 'lab', node: '' })).status, 422);
    assert.equal((await check({ cluster: 'lab', node: 'pve9' })).body.verdict, 'unknown');
  });

  it('explain the placement of a resource', async () => {
    const explain = (body: unknown) => post<PlacementExplanation>('/fleet/placement', body);
    const { status, body, text } = await explain({ cluster: 'lab', sid: 'vm:104' });
    assert.equal(status, 200, text);
    assert.match(
      body.summary,
      messagePattern(explanationMessages.onlyAllowedNode, {
        guest: /VM 104.*?/,
        node: 'pve3',
        rule: /.*dongle.*/,
      }),
    );
    assert.deepEqual([body.movement, body.bestNode], ['stays', 'pve3'], text);
    assert.deepEqual(
      body.nodes.map(({ node, verdict }) => [node, verdict]),
      [
        ['pve1', 'excluded'],
        ['pve2', 'excluded'],
        ['pve3', 'candidate'],
      ],
      text,
    );
    assert.equal((await explain({ cluster: 'nowhere', sid: 'vm:1' })).status, 404);
    assert.equal((await explain({ cluster: 'lab' })).status, 422);
    assert.equal((await explain({ cluster: 'lab', sid: '104' })).status, 422);
    assert.equal((await explain({ cluster: 'lab', sid: 'vm:999' })).body.movement, 'unknown');
  });
});

describe('a predicted node failure', () => {
  const losses: readonly (readonly [cluster: string, nodes: readonly string[], what: string])[] = [
    ['lab', ['pve2'], 'the master of a cluster with HA groups'],
    ['prod', ['px-02', 'px-04'], 'the master and another node of a cluster with HA rules and static load'],
  ];
  for (const [cluster, nodes, what] of losses)
    it(`moves every resource to its predicted node: ${what}`, async () => {
      const service = await startService({
        simulator: { clusters: [cluster], speed: 60, listenersPerCluster: 5 },
      });
      try {
        const { body: reported } = await eventually(
          () => predict<WhatIf>(service, '/fleet/what-if', { cluster, nodes }),
          ({ status, body }) => status === 200 && body.missingInputs.length === 0,
        );
        const { url, token } = service.simulator.admin;
        for (const node of nodes)
          await fetch(`${url}/clusters/${cluster}/nodes/${node}/power`, {
            method: 'POST',
            headers: { authorization: `Bearer ${token}` },
            body: JSON.stringify({ on: false }),
          });
        const predicted = reported.resources.map(({ sid, to }) => `${sid} ${to}`).sort();
        assert.ok(predicted.length > 2);
        const placed = async (): Promise<string[]> => {
          const fleet = parseResponse(fleetSnapshotSchema, (await service.request('/fleet')).body);
          const moved = new Set(reported.resources.map(({ sid }) => sid));
          const isAtRest = fleet.resources.every(({ crmState }) =>
            ['started', 'stopped', null].includes(crmState),
          );
          return isAtRest
            ? fleet.resources.flatMap(({ sid, node }) => (moved.has(sid) ? [`${sid} ${node}`] : [])).sort()
            : [];
        };
        await eventually(placed, (places) => places.join() === predicted.join());
      } finally {
        await service.stop();
      }
    });
});

describe('a prediction while a node is offline', () => {
  it('includes the guests without HA that went down with that node', async () => {
    const service = await startService({
      simulator: { clusters: ['prod'], speed: 20, listenersPerCluster: 5 },
    });
    try {
      const ask = async (node: string): Promise<WhatIf> =>
        (await predict<WhatIf>(service, '/fleet/what-if', { cluster: 'prod', nodes: [node] })).body;
      const vmidsOn = ({ unmanaged }: WhatIf, name: string): number[] =>
        unmanaged.flatMap(({ vmid, node }) => (node === name ? vmid : []));
      await service.request('/fleet/alarms');
      const before = await eventually(
        () => ask('px-04'),
        ({ unmanaged }) => unmanaged?.length > 0,
      );
      const { url, token } = service.simulator.admin;
      await fetch(`${url}/clusters/prod/nodes/px-04/power`, {
        method: 'POST',
        headers: { authorization: `Bearer ${token}` },
        body: JSON.stringify({ on: false }),
      });
      await eventually(
        async () => {
          await service.request('/fleet/refresh', { method: 'POST' });
          return parseResponse(fleetSnapshotSchema, (await service.request('/fleet')).body);
        },
        ({ nodes, guests }) =>
          nodes.some(({ online }) => online === false) &&
          guests.every(({ node, status }) => node !== 'px-04' || status !== 'running'),
      );
      for (const node of ['px-04', 'px-03']) {
        const after = await ask(node);
        assert.deepEqual([after.failedNodes, after.alreadyOffline], [[node], ['px-04']]);
        assert.deepEqual(vmidsOn(after, 'px-04'), vmidsOn(before, 'px-04'));
      }
    } finally {
      await service.stop();
    }
  });
});

describe('a predicted drain', () => {
  let service: Service;
  beforeEach(async () => {
    service = await startLab(60);
  });
  afterEach(() => service.stop());

  const ready = async (node: string): Promise<MaintenanceReadiness> =>
    parseResponse(
      maintenanceReadinessSchema,
      (await predict(service, '/fleet/maintenance-readiness', { cluster: 'lab', node })).body,
    );
  const sendCommand = async (path: string, body: object): Promise<void> => {
    const { url, token } = service.simulator.admin;
    const reply = await fetch(`${url}/clusters/lab/nodes/${path}`, {
      method: 'POST',
      headers: { authorization: `Bearer ${token}` },
      body: JSON.stringify(body),
    });
    assert.ok(reply.ok, await reply.text());
  };

  it('moves resources as predicted, counts them, and detects the power-off', async () => {
    const predicted = await ready('pve2');
    assert.equal(predicted.isExact, true, predicted.missingInputs.join());
    const moves = predicted.resources.filter(({ outcome }) => outcome === 'moves');
    assert.ok(moves.length > 0);
    await sendCommand('pve2/maintenance', { enabled: true });
    const { drain } = await eventually(
      () => ready('pve2'),
      (reported) => reported.drain.state === 'drained' && reported.drain.movedCount !== null,
    );
    assert.deepEqual([drain.remainingCount, drain.movedCount, drain.stuckCount], [0, moves.length, 0]);
    const fleet = parseResponse(fleetSnapshotSchema, (await service.request('/fleet')).body);
    assert.deepEqual(
      fleet.resources
        .filter(({ maintenanceNode }) => maintenanceNode === 'pve2')
        .map(({ sid, node }) => [sid, node])
        .sort(),
      moves.map(({ sid, to }) => [sid, to]).sort(),
    );
    await sendCommand('pve2/power', { on: false });
    const off = await eventually(
      () => ready('pve2'),
      (reported) => reported.drain.state !== 'drained',
    );
    assert.deepEqual([off.drain.state, off.remainingGuests], ['poweredOff', []]);
  });
});
