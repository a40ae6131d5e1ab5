import assert from 'node:assert/strict';
import { collectMessages } from '../../src/aggregator/collect/collectMessages.ts';
import { findDuplicates, fingerprintCluster } from '../../src/aggregator/collect/model/duplicates.ts';
import type { FleetRecords } from '../../src/contract/model/fleet.ts';
import { quorumAlarmMessages } from '../../src/domain/alarms/rules/quorumAlarmMessages.ts';
import { isSameCluster } from '../../src/domain/notifications/notificationMonitor.ts';
import { guestStateMessages } from '../../src/domain/states/guestStateMessages.ts';
import { nodeStateMessages } from '../../src/domain/states/nodeStateMessages.ts';
import { connectionErrorMessages } from '../../src/domain/text/connectionErrorMessages.ts';
import { dataGapMessages } from '../../src/ha/checks/dataGapMessages.ts';
import { bannerMessages } from '../../src/ui/banners/bannerMessages.ts';
import { commonMessages } from '../../src/ui/text/commonMessages.ts';
import { createFleetTree } from '../../src/ui/tree/fleetTree.ts';
import { treeMessages } from '../../src/ui/tree/treeMessages.ts';
import { HaStatusHarness } from '../support/haStatusHarness.ts';
import { messagePattern } from '../support/messagePattern.ts';
import {
  CollectedCluster,
  FakeProxmox,
  failure,
  healthyLists,
  rowsOf,
} from './aggregator/collect/harness.ts';
import { openModel } from './ui/support.ts';

/** Tests the whole path from Proxmox responses through the aggregator to the tree and the HA status page. */

type Responses = ReturnType<typeof healthyLists> & Record<string, unknown>;

/** Returns the Proxmox responses of a healthy cluster, modified by `change`. */
function buildResponses(change: (responses: Responses) => void, name = 'lab'): Responses {
  const responses: Responses = healthyLists(name);
  change(responses);
  return responses;
}

/** Returns the aggregator's records after three polling rounds. */
async function collectRecords(
  responses: Responses,
  ...others: readonly FakeProxmox[]
): Promise<FleetRecords> {
  const cluster = new CollectedCluster(new FakeProxmox(responses), ...others);
  for (let round = 0; round < 3; round += 1) await cluster.round();
  return cluster.records;
}

const id = 'cluster:demo.x';

/** Renders the tree rows (as `label | description`) and the cluster's HA status page for these responses. */
async function render(responses: Responses, ...others: readonly FakeProxmox[]) {
  const records = await collectRecords(responses, ...others);
  const { model, clock } = openModel({ demo: records });
  await clock.advance(60_000);
  const tree = createFleetTree(model, clock);
  const rowTexts = (row: string | null): string[] =>
    tree.children(row).flatMap((child) => {
      const { label = '', description = '' } = tree.row(child) ?? {};
      return [`${label} | ${description}`, ...rowTexts(child)];
    });
  const page = new HaStatusHarness(model, id).fullContent(clock.now());
  return {
    model,
    rows: rowTexts(null),
    guestsOnNodes: page.tables.nodes.rows.map(({ cells }) => cells.guests?.text),
    toneOf: (row: string) => model.state(row)?.tone,
    banners: page.header.banners.map(({ summary, reason, nextStep }) =>
      [summary, reason, nextStep].join(' '),
    ),
    health: page.header.health?.tone,
  };
}

/** Returns a pattern that matches the given patterns in order, with any text between them. */
const inOrder = (...patterns: readonly RegExp[]): RegExp =>
  new RegExp(patterns.map(({ source }) => source).join('.*'));

const atStart = ({ source }: RegExp): RegExp => new RegExp(`^${source}`, 's');

const guestsNotReportedRow = `${treeMessages.guests()} | ${commonMessages.unknown()}`;
const guestAccess = { part: dataGapMessages.guestsPart(), privilege: 'VM.Audit', path: '/vms' };

/** Returns the first row of a guest category. */
function guestCategoryRow(rows: readonly string[]): string {
  return rows.find((row) => row.startsWith(`${treeMessages.guests()} |`)) ?? '';
}

/** Returns a pattern for the advice to grant a privilege, which may be one of several in the list. */
function grantPattern(format: typeof bannerMessages.grantAuditor, privilege: string, path: string): RegExp {
  const { source } = messagePattern(bannerMessages.privilegeOnPath, { privilege, path });
  return messagePattern(format, { privileges: new RegExp(`.*${source}.*`) });
}

const auditor = { 'VM.Audit': 1, 'Sys.Audit': 1, 'Datastore.Audit': 1, 'Pool.Audit': 1 };
const fullAccess = Object.fromEntries(
  ['/', '/vms', '/nodes', '/storage', '/pool'].map((path) => [path, auditor]),
);

function removeGuests(responses: Responses): void {
  responses['/cluster/resources'] = rowsOf(responses['/cluster/resources']).filter(
    ({ type }) => type !== 'qemu',
  );
}

describe('guests that the API token cannot see', () => {
  const { 'VM.Audit': _, ...others } = auditor;
  const noGuestAccess = { ...Object.fromEntries(Object.keys(fullAccess).map((path) => [path, others])) };

  it('are shown as not reported, with the missing privilege', async () => {
    const { rows, banners, health, guestsOnNodes } = await render(
      buildResponses((responses) => {
        removeGuests(responses);
        responses['/access/permissions'] = noGuestAccess;
      }),
    );
    const hidden = dataGapMessages.partHidden(guestAccess);
    assert.ok(rows.includes(guestsNotReportedRow), rows.join('\n'));
    assert.ok(
      rows.some((row) => row.startsWith(hidden)),
      rows.join('\n'),
    );
    for (const text of [treeMessages.noGuests(), `${treeMessages.guests()} | 0`])
      assert.ok(!rows.some((row) => row.includes(text)), text);
    assert.match(
      banners.join('\n'),
      inOrder(
        new RegExp(`lab: ${messagePattern(dataGapMessages.partHidden, guestAccess).source}`),
        grantPattern(bannerMessages.grantAuditor, 'VM.Audit', '/vms'),
      ),
    );
    assert.equal(health, 'unknown');
    assert.deepEqual(guestsOnNodes, Array(3).fill(commonMessages.unknown()));
  });

  it('are detected from an HA resource without a guest when privileges are not reported', async () => {
    const { rows } = await render(buildResponses(removeGuests));
    assert.ok(rows.includes(guestsNotReportedRow), rows.join('\n'));
  });

  it('are mentioned next to the count when the token sees only some guests', async () => {
    const { rows } = await render(
      buildResponses((responses) => {
        responses['/access/permissions'] = { ...noGuestAccess, '/vms/101': auditor, '/vms/100': auditor };
      }),
    );
    const expected = `${treeMessages.guests()} | ${treeMessages.othersNotReported()}`;
    assert.ok(guestCategoryRow(rows).startsWith(expected), rows.join('\n'));
    assert.ok(rows.some((row) => row.includes(dataGapMessages.partialAccess(guestAccess))));
  });

  it('are not suspected when the token has full access and the cluster has no guests', async () => {
    const { rows, banners } = await render(
      buildResponses((responses) => {
        removeGuests(responses);
        responses['/cluster/ha/resources'] = [];
        responses['/cluster/ha/rules'] = [];
        responses['/cluster/ha/status/current'] = rowsOf(responses['/cluster/ha/status/current']).filter(
          ({ type }) => type !== 'service',
        );
        responses['/access/permissions'] = fullAccess;
      }),
    );
    assert.ok(rows.some((row) => row.startsWith(treeMessages.noGuests())));
    assert.deepEqual(banners, []);
  });
});

describe('a single object that a more specific role hides from the API token', () => {
  const metrics = { cpu: 0.1, maxcpu: 8, mem: 2 ** 30, maxmem: 2 ** 33 };
  const renderWithFullAccess = (change: (responses: Responses) => void) =>
    render(
      buildResponses((responses) => {
        for (const row of rowsOf(responses['/cluster/resources']))
          if (row.type === 'node') Object.assign(row, metrics);
        responses['/access/permissions'] = fullAccess;
        change(responses);
      }),
    );

  it('is named when the reported privileges include its path', async () => {
    const { banners, rows } = await renderWithFullAccess((responses) => {
      responses['/access/permissions'] = { ...fullAccess, '/vms/101': { 'VM.PowerMgmt': 1 } };
    });
    assert.match(
      banners.join('\n'),
      inOrder(
        messagePattern(dataGapMessages.objectHidden, { ...guestAccess, path: '/vms/101' }),
        grantPattern(bannerMessages.grantOnObject, 'VM.Audit', '/vms/101'),
      ),
    );
    assert.match(guestCategoryRow(rows), messagePattern(treeMessages.othersNotReported));
  });

  it('is detected from its HA resource, because the reported privileges omit NoAccess', async () => {
    const { banners } = await renderWithFullAccess((responses) => {
      responses['/cluster/resources'] = rowsOf(responses['/cluster/resources']).filter(
        ({ vmid }) => vmid !== 100,
      );
    });
    assert.match(
      banners.join('\n'),
      messagePattern(dataGapMessages.objectHidden, { ...guestAccess, path: '/vms/100' }),
    );
  });

  it('is detected when a node has no metrics', async () => {
    const { banners } = await renderWithFullAccess((responses) => {
      for (const row of rowsOf(responses['/cluster/resources']))
        if (row.type === 'node' && row.node === 'n3')
          for (const name of Object.keys(metrics)) delete row[name];
    });
    assert.match(
      banners.join('\n'),
      messagePattern(dataGapMessages.objectHidden, {
        part: dataGapMessages.loadPart(),
        privilege: 'Sys.Audit',
        path: '/nodes/n3',
      }),
    );
  });

  it('is not suspected when a guest is deleted during a polling round', async () => {
    const cluster = new CollectedCluster(
      new FakeProxmox(buildResponses((responses) => (responses['/access/permissions'] = fullAccess))),
    );
    await cluster.round();
    await cluster.round();
    cluster.lists['/cluster/resources'] = rowsOf(cluster.lists['/cluster/resources']).filter(
      ({ vmid }) => vmid !== 100,
    );
    await cluster.round();
    assert.deepEqual(cluster.cluster.missingReadPrivileges, []);
  });
});

describe('quorum and HA data that the API token cannot read', () => {
  it('shows the missing privilege in every affected category and once on the page', async () => {
    const { rows, banners } = await render(
      buildResponses((responses) => {
        for (const path of Object.keys(responses))
          if (/^\/cluster\/(status|ha|config)/.test(path))
            responses[path] = failure('forbidden', 'Permission check failed (/, Sys.Audit)', 403);
        responses['/access/permissions'] = { '/vms': { 'VM.Audit': 1 } };
      }),
    );
    const haAccess = { part: dataGapMessages.haPart(), privilege: 'Sys.Audit', path: '/' };
    for (const category of [treeMessages.nodes(), treeMessages.haRules(), treeMessages.haResources()]) {
      const expected = `${treeMessages.categoryForbidden({ category })} ${dataGapMessages.partHidden(haAccess)}`;
      assert.ok(
        rows.some((row) => row.startsWith(expected)),
        rows.join('\n'),
      );
    }
    assert.equal(banners.length, 1, banners.join('\n'));
    assert.match(
      banners[0] ?? '',
      inOrder(
        messagePattern(dataGapMessages.partHidden, haAccess),
        grantPattern(bannerMessages.grantAuditor, 'Sys.Audit', '/'),
      ),
    );
  });
});

describe('an unavailable fallback address', () => {
  const fallback = (change: (proxmox: FakeProxmox) => void): FakeProxmox => {
    const proxmox = new FakeProxmox();
    change(proxmox);
    return proxmox;
  };

  it('is reported with the reason while another address responds', async () => {
    const { banners } = await render(
      buildResponses(() => undefined),
      fallback((proxmox) => {
        proxmox.lists = healthyLists('OTHER', ['o1', 'o2']);
      }),
      fallback((proxmox) => {
        proxmox.forcedError = failure('connectionRefused');
      }),
      new FakeProxmox(buildResponses(() => undefined)),
    );
    const [wrongCluster, refused, ...more] = banners;
    const unavailable = (endpoint: string, error: RegExp): RegExp =>
      atStart(messagePattern(bannerMessages.fallbackUnavailable, { endpoint, error }));
    assert.match(
      wrongCluster ?? '',
      inOrder(
        unavailable('lab/h2:8006', /.*/),
        messagePattern(collectMessages.wrongCluster, { actual: /.*OTHER.*/ }),
      ),
    );
    assert.match(
      refused ?? '',
      unavailable('lab/h3:8006', messagePattern(connectionErrorMessages.connectionRefused)),
    );
    assert.deepEqual(more, []);
  });

  for (const [uptime, isReported] of [
    [40, false],
    [600, true],
  ] as const)
    it(`is ${isReported ? '' : 'not '}reported ${uptime}s after its node booted`, async () => {
      const { banners } = await render(
        buildResponses((responses) => {
          for (const row of rowsOf(responses['/cluster/status'])) if (row.name === 'n2') row.ip = 'h2';
          for (const row of rowsOf(responses['/cluster/resources']))
            if (row.type === 'node' && row.node === 'n2') row.uptime = uptime;
        }),
        fallback((proxmox) => {
          proxmox.forcedError = failure('connectionRefused');
        }),
      );
      assert.equal(messagePattern(bannerMessages.fallbackUnavailable).test(banners.join('\n')), isReported);
    });

  it('is not reported separately when its node is offline', async () => {
    const { banners } = await render(
      buildResponses((responses) => {
        const offlineNode = rowsOf(responses['/cluster/status']).find(({ name }) => name === 'n2');
        Object.assign(offlineNode ?? {}, { online: 0, ip: 'h2' });
      }),
      fallback((proxmox) => {
        proxmox.forcedError = failure('timeout');
      }),
    );
    assert.doesNotMatch(banners.join('\n'), messagePattern(bannerMessages.fallbackUnavailable));
    assert.match(banners.join('\n'), /n2/);
  });
});

describe('an isolated node when the certificates of the other nodes have changed', () => {
  it('reports that the nodes that cannot be queried may still have quorum', async () => {
    const others = ['tlsFingerprintMismatch', 'tlsUntrusted'].map((code) => {
      const proxmox = new FakeProxmox();
      proxmox.forcedError = failure(code as 'tlsUntrusted');
      return proxmox;
    });
    const { banners, model } = await render(
      buildResponses((responses) => {
        for (const row of rowsOf(responses['/cluster/status'])) {
          if (row.type === 'cluster') row.quorate = 0;
          else row.online = row.local;
        }
        for (const row of rowsOf(responses['/cluster/ha/status/current']))
          if (row.type === 'quorum') Object.assign(row, { quorate: 0, status: 'No quorum' });
      }),
      ...others,
    );
    assert.match(
      `${banners[0]} ${model.alarms.all()[0]?.nextStep}`,
      inOrder(
        messagePattern(quorumAlarmMessages.noQuorumWithVotes),
        messagePattern(quorumAlarmMessages.noQuorumExplanation, { node: 'n1' }),
        messagePattern(quorumAlarmMessages.certificateRejected),
        messagePattern(quorumAlarmMessages.certificateRejectedNextStep),
      ),
    );
  });
});

describe('a node for which Proxmox has no statistics', () => {
  it('is shown without statistics instead of as idle', async () => {
    const { rows, toneOf } = await render(
      buildResponses((responses) => {
        for (const row of rowsOf(responses['/cluster/resources']))
          if (row.node === 'n2') row.status = 'unknown';
        responses['/access/permissions'] = fullAccess;
      }),
    );
    assert.match(
      rows.findLast((row) => row.startsWith('n2 |')) ?? '',
      messagePattern(nodeStateMessages.noStatistics),
    );
    assert.equal(toneOf('node:demo.x/n2'), 'unknown');
    assert.equal(toneOf('node:demo.x/n3'), 'neutral');
  });
});

describe('a guest whose disk failed', () => {
  it('has the failure tone in both its guest row and its HA resource row', async () => {
    const { toneOf, model } = await render(
      buildResponses((responses) => {
        for (const row of rowsOf(responses['/cluster/resources']))
          if (row.vmid === 100) row.status = 'io-error';
      }),
    );
    assert.deepEqual([toneOf('guest:demo.x/100'), toneOf('ha:demo.x/vm:100')], ['fail', 'fail']);
    assert.equal(model.state('ha:demo.x/vm:100')?.code, guestStateMessages.ioError.code);
  });
});

interface SiteOptions {
  readonly certificates?: string;
  readonly authority?: string | null;
  readonly guests?: string;
  readonly id?: string;
}

describe('two sites installed from the same image', () => {
  const nodeFingerprint = (site: string, node: string) => `${site}:${node}`;
  const site = (
    name: string,
    { certificates = name, authority = name, guests = name, id }: SiteOptions = {},
  ): Promise<FleetRecords> =>
    collectRecords(
      buildResponses((responses) => {
        for (const row of rowsOf(responses['/cluster/resources']))
          if (row.type === 'qemu') row.name = `${guests}-${String(row.vmid)}`;
        for (const row of rowsOf(responses['/cluster/status']))
          if (row.type === 'cluster') row['cluster-id'] = id;
        responses['/nodes'] = ['n1', 'n2', 'n3'].map((node) => ({
          node,
          ssl_fingerprint: nodeFingerprint(certificates, node),
        }));
        responses['/nodes/n1/certificates/info'] =
          authority === null
            ? failure('httpError', 'not implemented', 501)
            : [{ filename: 'pve-root-ca.pem', fingerprint: authority }];
      }),
    );
  /** Returns whether two sites count as one cluster, and asserts that the aggregator and the extension agree. */
  const isDuplicate = async (one: Promise<FleetRecords>, other: Promise<FleetRecords>) => {
    const [north, south] = await Promise.all([one, other]);
    assert.ok(north.nodes.every(({ sslFingerprint }) => sslFingerprint !== null));
    const fingerprints = [north, south].flatMap((records, index) => {
      const cluster = fingerprintCluster(records);
      return cluster === null ? [] : [{ ...cluster, key: `c${index}`, urls: [`u${index}`] }];
    });
    const { model } = openModel({ north, south });
    const results = [
      findDuplicates(fingerprints).has('c1'),
      isSameCluster(model, 'cluster:north.x', 'cluster:south.x'),
    ];
    assert.equal(results[0], results[1]);
    return results[0];
  };

  it('are distinct when their CA or certificates differ, even if everything else is equal', async () => {
    assert.equal(await isDuplicate(site('north'), site('south')), false);
    assert.equal(await isDuplicate(site('north', { guests: 'x' }), site('south', { guests: 'x' })), false);
    const noAuthority = { authority: null, guests: 'x' };
    assert.equal(await isDuplicate(site('north', noAuthority), site('south', noAuthority)), false);
  });

  it('are distinct when their guests differ, even if the image included the certificates', async () => {
    const copied = { certificates: 'image', authority: 'image' };
    assert.equal(await isDuplicate(site('north', copied), site('south', copied)), false);
    const empty = site('south', copied).then((records) => ({ ...records, guests: [] }));
    assert.equal(await isDuplicate(site('north', copied), empty), false);
  });

  it('are told apart by their IDs instead of their certificates, if both have one', async () => {
    assert.equal(await isDuplicate(site('north', { id: 'a' }), site('north', { id: 'b' })), false);
    const renewed = site('south', { id: 'a', guests: 'north' });
    assert.equal(await isDuplicate(site('north', { id: 'a' }), renewed), true);
    assert.equal(await isDuplicate(site('north', { id: 'a' }), site('south', { id: 'a' })), false);
  });

  it('are the same cluster when certificates, nodes and guests are equal', async () => {
    assert.equal(await isDuplicate(site('north'), site('north')), true);
    assert.equal(
      await isDuplicate(site('north', { authority: null }), site('north', { authority: null })),
      true,
    );
  });
});
