import assert from 'node:assert/strict';
import { describe, it } from 'mocha';
import type { FleetRecords } from '../../../../src/contract/model/fleet.ts';
import { type FleetErrorCode, fleetErrorCodeSchema } from '../../../../src/contract/model/fleetError.ts';
import type { Banner, Cell, TableRow } from '../../../../src/contract/pages/pageElements.ts';
import { kindOfAlarmId } from '../../../../src/domain/alarms/alarmIds.ts';
import { alarmMessages } from '../../../../src/domain/alarms/alarmMessages.ts';
import { connectivityAlarmMessages } from '../../../../src/domain/alarms/rules/connectivityAlarmMessages.ts';
import { haAlarmMessages } from '../../../../src/domain/alarms/rules/haAlarmMessages.ts';
import { quorumAlarmMessages } from '../../../../src/domain/alarms/rules/quorumAlarmMessages.ts';
import { quorumLossMessages } from '../../../../src/domain/effective/displayedStateMessages.ts';
import type { ModelConnection } from '../../../../src/domain/fleet/fleetModel.ts';
import { withUnknownBadge } from '../../../../src/domain/states/failureTolerance.ts';
import { failureToleranceMessages } from '../../../../src/domain/states/failureToleranceMessages.ts';
import { isRejection } from '../../../../src/domain/states/freshnessStates.ts';
import { haStackStateMessages } from '../../../../src/domain/states/haStackStateMessages.ts';
import { nodeStateMessages } from '../../../../src/domain/states/nodeStateMessages.ts';
import { placementStateMessages } from '../../../../src/domain/states/placementStateMessages.ts';
import { quorumStateMessages } from '../../../../src/domain/states/quorumStateMessages.ts';
import { stateMessages } from '../../../../src/domain/states/stateMessages.ts';
import { notReportedState, stateView } from '../../../../src/domain/states/states.ts';
import { connectionErrorMessages } from '../../../../src/domain/text/connectionErrorMessages.ts';
import { predictionMessages } from '../../../../src/ha/prediction/predictionMessages.ts';
import { bannerMessages } from '../../../../src/ui/banners/bannerMessages.ts';
import { showAllInput } from '../../../../src/ui/haStatus/failoverList.ts';
import { haFieldMessages } from '../../../../src/ui/haStatus/haFieldMessages.ts';
import { haStatusMessages } from '../../../../src/ui/haStatus/haStatusMessages.ts';
import { haTableMessages } from '../../../../src/ui/haStatus/haTableMessages.ts';
import { commonMessages } from '../../../../src/ui/text/commonMessages.ts';
import {
  buildCluster,
  buildError,
  buildFencing,
  buildFleet,
  buildGroup,
  buildGuest,
  buildLrm,
  buildMaster,
  buildNode,
  buildOfflineNode,
  buildResource,
  buildRule,
  builtAtMs,
  type ClusterOverrides,
  joinFleets,
} from '../../../support/fleetBuilders.ts';
import { type FullHaStatus, type HaStatusChange, HaStatusHarness } from '../../../support/haStatusHarness.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { assertIncludes, assertStartsWith, offlineHeadline } from '../expectedTexts.ts';
import { type ModelFixture, onlyConnection, openModel } from '../support.ts';

const prod = 'cluster:demo.prod';

function page(
  records: Partial<FleetRecords>,
  selected = prod,
  overrides: Partial<ModelConnection> = {},
): FullHaStatus {
  const { model } = openModel({ demo: records }, overrides);
  return new HaStatusHarness(model, selected).fullContent(builtAtMs);
}

/** Finds a banner by the suffix of its id, or an alarm banner by its kind. */
function banner(model: FullHaStatus, part: string): Banner {
  const found = model.header.banners.find(({ id }) => id.endsWith(part) || kindOfAlarmId(id) === part);
  assert.ok(
    found !== undefined,
    `no banner ${part} in ${model.header.banners.map(({ id }) => id).join(', ')}`,
  );
  return found;
}

const bannerText = (found: Banner): string => [found.summary, found.reason, found.nextStep].join(' ');
const cell = (row: TableRow | undefined, column: string): Cell | undefined => row?.cells[column];
const row = (model: FullHaStatus, table: keyof FullHaStatus['tables'], id: string): TableRow | undefined =>
  model.tables[table].rows.find((candidate) => candidate.id === id);

const unknown = commonMessages.unknown();
const notReported = commonMessages.unknown();
const online = nodeStateMessages.online();
const lrmActive = haStackStateMessages.lrmActive();
const staleNoQuorum = haTableMessages.staleNoQuorum({ cluster: 'prod' });

describe('the HA tab', () => {
  it('has no banner for a healthy cluster', () => {
    const model = page(buildFleet());
    assert.equal(model.header.title, 'prod');
    assert.deepEqual(model.header.banners, []);
    assert.equal(model.header.announcement, '');
    assert.equal(model.header.cards.at(-1)?.facts[0]?.value, quorumStateMessages.modeCluster());
    assert.deepEqual(
      model.header.cards.map(({ id, state }) => `${id}: ${state.label} (${state.tone})`),
      [
        `quorum: ${quorumStateMessages.withMargin({ state: quorumStateMessages.quorate(), margin: quorumStateMessages.margin({ count: 1 }) })} (ok)`,
        `failureTolerance: ${commonMessages.checking()} (busy)`,
        `stack: ${haStackStateMessages.armed()} (ok)`,
        `manager: ${haStackStateMessages.master({ node: 'pve1' })} (neutral)`,
        `cluster: ${haStatusMessages.version({ version: '9.1.4' })} (neutral)`,
      ],
    );
    assert.deepEqual(
      model.tables.nodes.rows.map(({ cells }) => [
        cells.node?.text,
        cells.state?.text,
        cells.lrm?.text,
        cells.ha?.text,
      ]),
      [
        ['pve1', haTableMessages.masterState({ state: online }), lrmActive, '1'],
        ['pve2', online, lrmActive, '1'],
        ['pve3', online, lrmActive, '0'],
      ],
    );
  });

  it('shows the LRM state of an offline node as last known', () => {
    const lost = { ...buildOfflineNode('pve2', builtAtMs), lrm: buildLrm() };
    const model = page({ ...buildFleet(), nodes: [buildNode('pve1'), lost] });
    const { text, tone } = cell(row(model, 'nodes', 'node:demo.prod/pve2'), 'lrm') ?? {};
    assert.deepEqual([text, tone], [stateMessages.lastKnown({ state: lrmActive }), 'unknown']);
  });

  it('distinguishes missing values from zero', () => {
    const model = page({
      ...buildFleet(),
      nodes: [buildNode('pve1', { cpuRatio: null, memoryBytes: null, lrm: null })],
      resources: [buildResource(101, { maxRestart: 0, maxRelocate: null, failback: null, node: null })],
    });
    const node = row(model, 'nodes', 'node:demo.prod/pve1');
    assert.deepEqual(
      ['cpu', 'memory', 'lrm'].map((id) => cell(node, id)?.text),
      [unknown, unknown, haStackStateMessages.lrmNoStatus()],
    );
    const resource = row(model, 'resources', 'ha:demo.prod/vm:101');
    assert.deepEqual(
      ['maxRestart', 'maxRelocate', 'failback', 'node'].map((id) => cell(resource, id)?.text),
      ['0', notReported, notReported, unknown],
    );
  });

  it("takes failback from the resource's group on clusters that use groups", () => {
    const model = page({
      ...buildFleet('prod', { placementModel: 'groups' }),
      groups: [buildGroup('db', { nofailback: true })],
      resources: [
        buildResource(101, { failback: null, group: 'db' }),
        buildResource(102, { failback: null, group: null }),
      ],
    });
    const shown = (sid: string) => cell(row(model, 'resources', `ha:demo.prod/${sid}`), 'failback')?.text;
    assert.deepEqual([shown('vm:101'), shown('vm:102')], [commonMessages.no(), '–']);
  });

  it('shows the watchdog and guests of an offline node as unknown', () => {
    const model = page({
      ...buildFleet(),
      nodes: [buildNode('pve1'), buildOfflineNode('pve2', builtAtMs - 42_000)],
    });
    const lost = row(model, 'nodes', 'node:demo.prod/pve2');
    assert.deepEqual(
      [cell(lost, 'watchdog')?.text, cell(lost, 'guests')?.text, lost?.tone],
      [unknown, unknown, 'fail'],
    );
    assert.equal(banner(model, 'nodeLost')?.sinceMs, builtAtMs - 42_000);
    assert.equal(
      bannerText(banner(model, 'nodeLost')).trim(),
      `${offlineHeadline('pve2', 1)}  ${stateMessages.checkPowerAndNetwork()}`,
    );
    assert.equal(model.header.announcement, `${offlineHeadline('pve2', 1, { cluster: 'prod' })}.`);
  });

  it('makes one statement about a master whose node has failed', () => {
    for (const [master, fencing] of [
      ['active', 'armed'],
      ['unresponsive', 'standby'],
    ] as const) {
      const { cards } = page({
        ...buildFleet('prod', {
          master: buildMaster({ node: 'pve2', state: master }),
          fencing: buildFencing({ state: fencing }),
        }),
        nodes: [buildNode('pve1'), buildOfflineNode('pve2', builtAtMs)],
      }).header;
      assert.deepEqual(
        cards
          .filter(({ id }) => id === 'stack' || id === 'manager')
          .map(({ state }) => [state.code, state.nextStep]),
        [[haStackStateMessages.awaitingMaster.code, null]],
      );
    }
  });

  it('starts with the first affected guests in an outage, and lists the others on request', async () => {
    const vmids = Array.from({ length: 9 }, (_, index) => 101 + index);
    const { model } = openModel({
      demo: {
        clusters: [buildCluster('prod')],
        nodes: [buildNode('pve1'), buildOfflineNode('pve2', builtAtMs)],
        guests: vmids.map((vmid) => buildGuest(vmid, { node: 'pve2' })),
        resources: vmids.map((vmid) => buildResource(vmid, { node: 'pve2' })),
      },
    });
    const { page: controller } = new HaStatusHarness(model, prod);
    const rowCount = (): number => {
      const [first] = controller.build(builtAtMs).blocks;
      return first?.kind === 'list' ? first.rows.length : 0;
    };
    assert.equal(rowCount(), 6);
    await controller.handle({ kind: 'input', name: showAllInput, value: '' });
    assert.equal(rowCount(), 9);
  });

  it('shows a returning node as rejoining HA, not as offline', () => {
    const model = page({
      ...buildFleet('prod', { placementModel: 'both' }),
      nodes: [buildNode('pve1'), buildNode('pve2', { haState: 'unknown' })],
    });
    const back = row(model, 'nodes', 'node:demo.prod/pve2');
    assert.deepEqual(
      [cell(back, 'state')?.text, back?.tone, cell(back, 'guests')?.text, cell(back, 'watchdog')?.text],
      [nodeStateMessages.rejoining(), 'warn', '1', haStackStateMessages.armed()],
    );
    assert.equal(model.header.banners.filter(({ id }) => id.includes('lost')).length, 0);
    assertIncludes(
      banner(model, 'movingToRules').reason,
      bannerMessages.migrationBlocked({ blockers: bannerMessages.blockerNotDetected({ node: 'pve2' }) }),
    );
  });

  it('sorts problems first, then by VMID', () => {
    const model = page({
      ...buildFleet(),
      resources: [buildResource(1000), buildResource(99), buildResource(500, { state: 'error' })],
    });
    assert.deepEqual(
      model.tables.resources.rows.map(({ id }) => id),
      ['ha:demo.prod/vm:500', 'ha:demo.prod/vm:99', 'ha:demo.prod/vm:1000'],
    );
    assert.deepEqual(
      model.tables.resources.rows.map(({ hasProblem }) => hasProblem),
      [true, false, false],
    );
  });

  it('shows constraints, differing request states and rule conflicts', () => {
    const model = page({
      ...buildFleet(),
      resources: [buildResource(101, { state: 'error', group: 'db' })],
      rules: [buildRule('db-apart', { errors: { resources: ['too few resources'] } })],
    });
    const resource = row(model, 'resources', 'ha:demo.prod/vm:101');
    assert.equal(cell(resource, 'constraints')?.text, 'db, db-apart');
    assert.equal(
      cell(resource, 'requestedState')?.text,
      haFieldMessages.requestStateDiffers({ state: 'started' }),
    );
    const rule = row(model, 'rules', 'rule:demo.prod/db-apart');
    assert.deepEqual(
      [cell(rule, 'state')?.text, cell(rule, 'conflict')?.text],
      [placementStateMessages.ignored(), 'resources: too few resources'],
    );
    assert.equal(rule?.cells.strict?.text, '–', 'only a node rule can be strict');
  });

  it('marks all rows except nodes as last known without quorum', () => {
    const model = page(buildFleet('prod', { quorum: { state: 'notQuorate', votes: 1, margin: -1 } }));
    for (const table of ['nodes', 'resources', 'rules'] as const) {
      assertIncludes(model.tables[table].notice, staleNoQuorum);
      for (const { tone, cells } of model.tables[table].rows) {
        assert.equal(tone, table === 'nodes' ? 'fail' : 'unknown');
        assert.match(
          cells.state?.text ?? '',
          messagePattern(table === 'nodes' ? nodeStateMessages.inMinority : stateMessages.lastKnown),
        );
      }
    }
    const { summary } = banner(model, 'quorumLost');
    assertIncludes(
      summary,
      quorumAlarmMessages.noQuorumWithVotes({
        votes: quorumStateMessages.votesOfExpected({ votes: 1, expected: 3 }),
      }),
    );
    const tones = model.header.cards.map(({ state }) => state.tone);
    assert.deepEqual(tones, ['fail', 'fail', 'fail', 'unknown', 'neutral']);
  });

  it('shows which HA guests are down or may be down without quorum', () => {
    const { tables, header } = page({
      ...buildFleet('prod', { quorum: { state: 'notQuorate', votes: 1, margin: -1 } }),
      nodes: [buildNode('pve1'), buildOfflineNode('pve2', builtAtMs), buildOfflineNode('pve3', builtAtMs)],
      guests: [
        buildGuest(101, { status: 'stopped' }),
        buildGuest(102, { node: 'pve2' }),
        buildGuest(103, { status: 'stopped' }),
      ],
      resources: [
        buildResource(101),
        buildResource(102, { node: 'pve2' }),
        buildResource(103, { requestState: 'stopped', state: 'stopped' }),
      ],
    });
    assert.deepEqual(tables.resources.rows.map(({ tone }) => tone).sort(), ['fail', 'unknown', 'warn']);
    assert.match(header.cards[0]?.state.nextStep ?? '', /pve2.*pve3/);
    const counts = header.cards.find(({ id }) => id === 'stack')?.facts[0]?.value;
    assertIncludes(counts, quorumLossMessages.downCount({ count: 1 }));
    assertIncludes(counts, quorumLossMessages.mayBeDownCount({ count: 1 }));
  });

  it('shows the guests that a node failure would leave down', () => {
    const { model } = openModel({ demo: buildFleet() });
    const card = () =>
      new HaStatusHarness(model, prod)
        .fullContent(builtAtMs)
        .header.cards.find(({ id }) => id === 'failureTolerance');
    const badge = failureToleranceMessages.guestsDownBadge({ count: 1, node: 'pve3' });
    const details = [`vm:109 gpu: ${predictionMessages.ruleAllowsOnly({ rule: 'gpu-host', nodes: 'pve3' })}`];
    const label = failureToleranceMessages.notTolerated.message({ failures: 'pve3' });
    model.setFailureTolerance(prod, {
      ...stateView(label, 'warn', 'warning', ''),
      badge,
      shortBadge: badge,
      details,
    });
    assert.deepEqual([card()?.state.label, card()?.facts.map(({ value }) => value)], [badge, details]);
    const unreported = notReportedState(failureToleranceMessages.missingInput());
    model.setFailureTolerance(prod, withUnknownBadge(unreported));
    assert.deepEqual(
      card()?.facts.map(({ value }) => value),
      [unreported.explanation],
    );
  });

  it('shows one line for two offline nodes and disarmed HA', () => {
    const model = page({
      ...buildFleet('prod', { fencing: buildFencing({ state: 'disarmed' }) }),
      nodes: [
        buildNode('pve1', { lrm: buildLrm({ state: 'disarmed' }) }),
        buildNode('pve2', { lrm: buildLrm({ state: 'disarmed' }) }),
        buildOfflineNode('pve3', builtAtMs),
        buildOfflineNode('pve4', builtAtMs),
      ],
    });
    assert.deepEqual(
      model.header.banners.map(({ summary, buttons }) => [summary, buttons[0]?.label]),
      [
        [
          bannerMessages.withMoreCritical({ headline: offlineHeadline('pve3', 0), count: 1 }),
          bannerMessages.showAlarms({ count: 3 }),
        ],
      ],
    );
  });

  it('has no banner for informational alarms', () => {
    const fleet = buildFleet();
    const paused = { ...fleet, guests: [buildGuest(105, { name: 'debug-vm', status: 'paused' })] };
    assert.deepEqual(page(paused).header.banners, []);
  });

  it('omits the tables and columns that the Proxmox version lacks', () => {
    const parts = (overrides: ClusterOverrides) => {
      const { tables } = page({
        clusters: [buildCluster('prod', overrides)],
        resources: [buildResource(101)],
      });
      return [tables.rules, tables.groups, tables.nodes.columns.find(({ id }) => id === 'watchdog')].map(
        Boolean,
      );
    };
    assert.deepEqual(parts({}), [true, false, true]);
    assert.deepEqual(
      parts({
        fencing: buildFencing({ state: 'unsupported' }),
        sections: { haRules: { state: 'unsupported' }, haGroups: { state: 'read' } },
      }),
      [false, true, false],
    );
  });

  it('has no tables of HA records until HA is set up', () => {
    assert.equal(page({ clusters: [buildCluster('prod')] }).tables.resources, undefined);
  });

  it('explains why a table is empty', () => {
    const empty = (overrides: ClusterOverrides) =>
      page({ clusters: [buildCluster('prod', overrides)], rules: [buildRule('one')] }).tables;
    const tables = empty({});
    assert.equal(tables.resources.emptyText, haTableMessages.noResources({ cluster: 'prod' }));
    assert.equal(tables.rules.emptyText, haTableMessages.noRules());
    assert.equal(
      empty({ sections: { haGroups: { state: 'read' } } }).groups.emptyText,
      haTableMessages.noGroups(),
    );
    assert.equal(
      empty({ sections: { haResources: { state: 'failed' } } }).resources.emptyText,
      haTableMessages.loadFailed({ cluster: 'prod' }),
    );
    assert.equal(
      empty({ sections: { haResources: { state: 'notLoaded' } } }).resources.emptyText,
      stateMessages.notLoadedExplanation(),
    );
  });

  it('lists only the rows of its own cluster, even if another has the same name', () => {
    const { model } = openModel({
      demo: joinFleets(buildFleet('prod'), buildFleet('lab')),
      other: buildFleet('prod'),
    });
    const shown = new HaStatusHarness(model, prod);
    assert.deepEqual(
      shown.page.build(builtAtMs).choices?.[0]?.options.map(({ label }) => label),
      ['lab', 'prod (demo)', 'prod (other)'],
    );
    assert.deepEqual(
      shown.fullContent(builtAtMs).tables.resources.rows.map(({ id }) => id),
      ['ha:demo.prod/vm:101', 'ha:demo.prod/vm:102'],
    );
  });

  it('removes control characters from names', () => {
    const name = '<img src=x onerror=alert(1)> \u202e';
    const model = page({
      ...buildFleet('prod', { name }),
      resources: [buildResource(101, { name, comment: name })],
      groups: [buildGroup('g', { comment: name })],
    });
    assert.doesNotMatch(JSON.stringify(model), /\u202e/);
  });
});

describe('banners of the HA tab', () => {
  const port = connectionErrorMessages.port({ number: 8006 });
  const cases: [FleetErrorCode, RegExp[], string[]][] = [
    ['timeout', [messagePattern(connectionErrorMessages.timeout, { server: '10.0.0.11:8006' })], ['test']],
    [
      'plainToTlsPort',
      [messagePattern(connectionErrorMessages.portRequiresHttps, { port })],
      ['enableHttps', 'edit'],
    ],
    [
      'tlsToPlainPort',
      [messagePattern(connectionErrorMessages.portNotHttps, { port })],
      ['disableHttps', 'edit'],
    ],
    [
      'tlsUntrusted',
      [messagePattern(connectionErrorMessages.certificateUntrusted)],
      ['reviewCertificate', 'disableVerify'],
    ],
    [
      'tlsFingerprintMismatch',
      [
        messagePattern(connectionErrorMessages.certificateChanged),
        messagePattern(connectionErrorMessages.keyNotSent),
      ],
      ['reviewCertificate'],
    ],
    ['unauthorized', [messagePattern(connectionErrorMessages.keyRejected)], ['updateKey']],
    [
      'lockedOut',
      [
        messagePattern(connectionErrorMessages.lockedOut),
        messagePattern(connectionErrorMessages.lockoutEnds, { duration: '4m 12s' }),
      ],
      ['updateKey'],
    ],
    [
      'rateLimited',
      [
        messagePattern(connectionErrorMessages.rateLimited),
        messagePattern(connectionErrorMessages.pollingResumes, { duration: '4m 12s' }),
      ],
      [],
    ],
    [
      'unsupported',
      [
        messagePattern(connectionErrorMessages.routeMissing, {
          server: connectionErrorMessages.version({ version: '0.1.0' }),
          route: 'GET /proxmox/cluster/ha/summary',
        }),
        messagePattern(connectionErrorMessages.updateServer, { version: '0.0.11' }),
      ],
      ['test'],
    ],
  ];
  for (const [code, patterns, actions] of cases) {
    it(`shows the server error ${code}`, () => {
      const fixture = openModel({ demo: buildFleet() });
      const error = buildError({ code, sinceMs: builtAtMs - 60_000 });
      onlyConnection(fixture).setState({ kind: 'waiting', error, retryAtMs: builtAtMs + 252_000 });
      const view = new HaStatusHarness(fixture.model, prod).fullContent(builtAtMs);
      const shown = banner(view, 'connection');
      const alarm = fixture.model.alarms.all().find(({ id }) => id === shown.id) ?? assert.fail();
      for (const pattern of patterns)
        assert.match(`${shown.summary} ${shown.reason} ${alarm.nextStep}`, pattern);
      assert.deepEqual(
        alarm.actions.flatMap(({ action }) => (action.kind === 'connection' ? action.command : [])),
        actions,
      );
    });
  }

  for (const code of fleetErrorCodeSchema.unwrap().options) {
    it(`shows the cluster error ${code}`, () => {
      const error = buildError({ code: code as FleetErrorCode });
      const { model } = openModel({
        demo: buildFleet('prod', { freshness: { error, consecutiveFailures: 3 } }),
      });
      const view = new HaStatusHarness(model, prod).fullContent(builtAtMs);
      const shown = banner(view, isRejection(code as FleetErrorCode) ? 'connection' : 'unreachable');
      assert.match(
        shown.summary,
        messagePattern(alarmMessages.withCluster, {
          cluster: /^prod/,
          headline: messagePattern(alarmMessages.withImpact, {
            impact: connectivityAlarmMessages.guestsUnknown({ count: 3 }),
          }),
        }),
      );
      assert.ok(model.alarms.all().find(({ id }) => id === shown.id)?.nextStep);
      assert.notEqual(shown.tone, 'ok');
    });
  }

  it('names the route that an outdated server lacks', () => {
    const fixture = openModel({ demo: buildFleet() });
    onlyConnection(fixture).capabilities = { version: '0.0.10', fleet: false, ha: false };
    const shown = banner(new HaStatusHarness(fixture.model, prod).fullContent(builtAtMs), '/tooOld');
    assert.equal(shown.summary, bannerMessages.versionWithoutHa({ connection: 'demo', version: '0.0.10' }));
    assert.equal(
      shown.reason,
      bannerMessages.haRouteMissing({ route: 'GET /proxmox/cluster/ha/summary', minimum: '0.0.11' }),
    );
  });

  it('lists persistent notices last', () => {
    const model = page(buildFleet('prod', { quorum: { state: 'split' } }), prod, {
      kind: 'demo',
      tls: 'notVerified',
    });
    assert.deepEqual(
      model.header.banners.map(({ tone }) => tone),
      ['fail', 'warn', 'neutral'],
    );
    assert.equal(banner(model, '/demo').summary, bannerMessages.demo());
    assert.equal(
      page(buildFleet(), prod, { tls: 'plain' }).header.banners[0]?.summary,
      bannerMessages.notEncrypted({ connection: 'demo' }),
    );
    assert.equal(page(buildFleet(), prod, { tls: 'pinned' }).header.banners.length, 0);
  });

  it('shows how long HA has been disarmed', () => {
    const sinceMs = builtAtMs - 12 * 60_000;
    const shown = banner(
      page(
        buildFleet('prod', { fencing: buildFencing({ state: 'disarmed', resourceMode: 'ignore', sinceMs }) }),
      ),
      'haInactive',
    );
    assert.deepEqual([shown.sinceMs, shown.tone], [sinceMs, 'warn']);
    assert.match(bannerText(shown), messagePattern(haAlarmMessages.disarmedExplanation));
  });

  it('explains why the migration of groups to rules is blocked', () => {
    const model = page({
      ...buildFleet('prod', { placementModel: 'both' }),
      nodes: [
        buildNode('pve1'),
        buildNode('pve2', { lrm: buildLrm({ state: 'maintenance' }) }),
        buildOfflineNode('pve3', builtAtMs),
      ],
    });
    const blockers = [
      bannerMessages.blockerMaintenance({ node: 'pve2' }),
      bannerMessages.blockerOffline({ node: 'pve3' }),
    ];
    assertIncludes(banner(model, '/movingToRules').reason, blockers.join(', '));
  });

  it('lists both sides of a network partition', () => {
    const views = [
      { endpoint: 'a', node: 'pve1', quorate: true, atMs: null, error: null },
      { endpoint: 'b', node: 'pve5', quorate: false, atMs: null, error: null },
    ];
    const model = page(buildFleet('prod', { quorum: { state: 'split', views } }));
    assert.match(
      bannerText(banner(model, 'partitioned')),
      messagePattern(quorumAlarmMessages.partitionExplanation, { minority: 'pve5', majority: 'pve1' }),
    );
  });

  it('reports stale data, duplicates, unparsable entries and failed sections', () => {
    const { clock, model } = openModel({ demo: buildFleet() });
    clock.sleep(120_000);
    const stale = new HaStatusHarness(model, prod).fullContent(clock.now());
    assert.equal(banner(stale, 'unreachable').sinceMs, builtAtMs);
    assert.match(
      bannerText(banner(page(buildFleet('prod', { duplicateOf: 'lab' })), '/duplicate')),
      messagePattern(bannerMessages.duplicateCluster, { other: 'lab' }),
    );
    assert.match(
      bannerText(
        banner(page(buildFleet('prod', { sections: { haRules: { droppedRows: 2 } } })), '/droppedRows'),
      ),
      messagePattern(bannerMessages.droppedRows, { count: 2 }),
    );
    const error = buildError({ code: 'forbidden' });
    const partly = page(
      buildFleet('prod', {
        sections: { haRules: { state: 'failed', error }, qdevice: { state: 'failed', error } },
      }),
    );
    const sections = [bannerMessages.sectionHaRules(), bannerMessages.sectionQdevice()].join(', ');
    assert.match(
      banner(partly, '/forbidden').summary,
      messagePattern(connectionErrorMessages.tokenForbidden),
    );
    assertStartsWith(banner(partly, '/forbidden').reason, bannerMessages.missingSections({ sections }));
    assert.match(
      partly.tables.rules.notice ?? '',
      messagePattern(haTableMessages.sectionFailed, { cluster: 'prod' }),
    );
  });
});

describe('patches of the HA tab', () => {
  async function openView(
    records: Partial<FleetRecords>,
    selected = prod,
  ): Promise<ModelFixture & { view: HaStatusHarness; next: () => Promise<HaStatusChange | null> }> {
    const fixture = openModel({ demo: records });
    await fixture.clock.advance(300);
    const view = new HaStatusHarness(fixture.model, selected);
    view.fullContent(fixture.clock.now());
    let last: HaStatusChange | null = null;
    fixture.model.onDidChange(() => {
      last = view.next(fixture.clock.now());
    });
    return {
      ...fixture,
      view,
      next: async () => {
        await fixture.clock.advance(250);
        return last;
      },
    };
  }

  it('contain only the rows that changed', async () => {
    const fixture = await openView(buildFleet());
    onlyConnection(fixture).change({
      resources: [
        buildResource(101, { state: 'migrate' }),
        buildResource(102, { node: 'pve2', rawStatus: 'x' }),
      ],
    });
    const patch = await fixture.next();
    assert.deepEqual(Object.keys(patch?.tables ?? {}), ['resources']);
    assert.deepEqual(
      patch?.tables.resources?.upserted.map(({ id }) => id),
      ['ha:demo.prod/vm:101'],
    );
  });

  it('are not sent if nothing visible changed', async () => {
    const fixture = await openView(buildFleet());
    onlyConnection(fixture).change({ resources: [buildResource(101, { rawStatus: 'x' })] });
    assert.equal(await fixture.next(), null);
    onlyConnection(fixture).change(buildFleet('lab'));
    const patch = await fixture.next();
    assert.deepEqual(Object.keys(patch?.tables ?? {}), [], 'another cluster is only added to the dropdown');
    assert.equal(fixture.view.page.build(0).choices?.[0]?.options.length, 2);
  });

  it('list removed rows', async () => {
    const fixture = await openView(buildFleet());
    onlyConnection(fixture).change({}, ['ha:prod/vm:101']);
    assert.deepEqual((await fixture.next())?.tables.resources?.removed, ['ha:demo.prod/vm:101']);
  });

  it('include every row when quorum is lost', async () => {
    const fixture = await openView(buildFleet());
    onlyConnection(fixture).change({
      clusters: [buildCluster('prod', { quorum: { state: 'notQuorate', margin: -1 } })],
    });
    const patch = await fixture.next();
    assert.equal(patch?.tables.nodes?.upserted.length, 3);
    assert.equal(patch?.tables.resources?.upserted.length, 2);
    assertIncludes(patch?.tables.rules?.notice, staleNoQuorum);
  });

  it('restart after switching to another cluster', async () => {
    const fixture = await openView(joinFleets(buildFleet('prod'), buildFleet('lab')));
    fixture.view.page.navigateTo?.('cluster:demo.lab');
    const model = fixture.view.fullContent(fixture.clock.now());
    assert.ok(model.tables.nodes.rows.every(({ id }) => id.startsWith('node:demo.lab/')));
    onlyConnection(fixture).change({ resources: [buildResource(101, { state: 'error' })] });
    const patch = await fixture.next();
    assert.equal(patch?.tables.resources, undefined);
  });
});

describe('a long table of the HA tab', () => {
  const many = (count: number, first = 100) =>
    Array.from({ length: count }, (_unused, index) => buildResource(first + index));
  const idsOf = (rows: readonly TableRow[] = []): string[] => rows.map(({ id }) => id);

  it('is sent in batches, problems first, with the number of pending rows', () => {
    const { model } = openModel({
      demo: { ...buildFleet(), resources: [...many(2_500), buildResource(9_000, { state: 'error' })] },
    });
    const view = new HaStatusHarness(model, prod);
    const first = view.fullContent(builtAtMs);
    const { rows, pendingRows } = first.tables.resources;
    assert.equal(rows[0]?.id, 'ha:demo.prod/vm:9000');
    assert.equal(rows[1]?.id, 'ha:demo.prod/vm:100');
    assert.ok(first.more && rows.length < 500, 'the first message is short');
    assert.equal(rows.length + (pendingRows ?? 0), 2_501);
    const parts = view.remainingUpdates(builtAtMs).map(({ tables }) => tables.resources);
    assert.equal(parts.at(-1)?.pendingRows, undefined);
    const all = [...idsOf(rows), ...parts.flatMap((part) => idsOf(part?.upserted))];
    assert.deepEqual([all.length, new Set(all).size], [2_501, 2_501]);
  });

  it('omits a record that is removed while its row is pending', async () => {
    const fixture = openModel({ demo: { ...buildFleet(), resources: many(1_000) } });
    const view = new HaStatusHarness(fixture.model, prod);
    view.fullContent(builtAtMs);
    const reported: (string | undefined)[] = [];
    fixture.model.onDidChange(() => {
      const patch = view.next(fixture.clock.now());
      reported.push(...idsOf(patch?.tables.resources?.upserted));
    });
    onlyConnection(fixture).change({}, ['ha:prod/vm:1099']);
    await fixture.clock.advance(250);
    reported.push(
      ...view.remainingUpdates(builtAtMs).flatMap(({ tables }) => idsOf(tables.resources?.upserted)),
    );
    assert.ok(reported.includes('ha:demo.prod/vm:1098'));
    assert.ok(!reported.includes('ha:demo.prod/vm:1099'));
  });

  it('reports quorum loss immediately and then marks every row as last known', async () => {
    const fixture = openModel({ demo: { ...buildFleet(), resources: many(2_500) } });
    const view = new HaStatusHarness(fixture.model, prod);
    view.fullContent(builtAtMs);
    view.remainingUpdates(builtAtMs);
    const patches: (HaStatusChange | null)[] = [];
    fixture.model.onDidChange(() => patches.push(view.next(fixture.clock.now())));
    onlyConnection(fixture).change({
      clusters: [buildCluster('prod', { quorum: { state: 'notQuorate', margin: -1 } })],
    });
    await fixture.clock.advance(250);
    const [patch] = patches;
    assertIncludes(patch?.tables.resources?.notice, staleNoQuorum);
    assert.equal(patch?.tables.resources?.pendingRows, undefined, 'the page has all rows already');
    assert.equal(patch?.more, true);
    const rows = [...patches, ...view.remainingUpdates(builtAtMs)].flatMap(
      (each) => each?.tables.resources?.upserted ?? [],
    );
    assert.equal(new Set(idsOf(rows)).size, 2_500);
    for (const { cells } of rows)
      assert.match(cells.state?.text ?? '', messagePattern(stateMessages.lastKnown));
  });
});
