import assert from 'node:assert/strict';
import { backupMessages } from '../../../src/aggregator/collect/backups/backupMessages.ts';
import { copyMark } from '../../../src/aggregator/collect/testCopies/copyMark.ts';
import type { MessageFormat } from '../../../src/base/messageCatalog.ts';
import { runOperatorCommandLine } from '../../../src/cli/operator/operatorCommands.ts';
import { queryRoutes } from '../../../src/contract/fleet/queryRoutes.ts';
import type { FleetAlarm } from '../../../src/contract/model/alarms/fleetAlarm.ts';
import { testCopyTag } from '../../../src/contract/model/guests/testCopy.ts';
import { drainPlanSchema } from '../../../src/contract/operate/drain.ts';
import { advisoryMessages } from '../../../src/domain/alarms/advisories/advisoryMessages.ts';
import { severityOf } from '../../../src/domain/alarms/alarm.ts';
import { formatBackedUpCount } from '../../../src/domain/summary/countBackups.ts';
import { summaryMessages } from '../../../src/domain/summary/summaryMessages.ts';
import { queryTools } from '../../../src/domain/tools/queryTools.ts';
import { labSpec } from '../../../src/simulator/world/defaultWorld/lab.ts';
import { withoutFaults } from '../../../src/simulator/world/defaultWorld/withoutFaults.ts';
import { createPage } from '../../../src/ui/flows/pageKinds.ts';
import { overviewMessages } from '../../../src/ui/overview/overviewMessages.ts';
import type { PageController } from '../../../src/ui/pages/pageController.ts';
import { lineText, pageText } from '../../../src/ui/pages/pageText.ts';
import { predictionPageMessages } from '../../../src/ui/prediction/predictionPageMessages.ts';
import { predictionPageKey } from '../../../src/ui/prediction/scenarioKeys.ts';
import { problemListMessages } from '../../../src/ui/problems/problemListMessages.ts';
import { summarizeQuorum } from '../../../src/ui/quorum/quorumSummary.ts';
import { statusBarMessages } from '../../../src/ui/quorum/statusBarMessages.ts';
import { createFleetTree } from '../../../src/ui/tree/fleetTree.ts';
import { treeBadge } from '../../../src/ui/tree/treeHeader.ts';
import { type FlowHarness, openFlows } from '../../support/flows/flowHarness.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { putGuest } from '../../support/putGuest.ts';
import { runCommand } from '../../support/runCommand.ts';
import { eventually } from '../harness.ts';
import { enableWrites, type IntentService, people, startIntentService } from '../intentHarness.ts';
import { worldOf } from '../operations/proxmoxCallCases.ts';

const clusterId = 'cluster:main.lab';

describe('the summary of a cluster', () => {
  let service: IntentService;
  let flows: FlowHarness;
  let pages: PageController[];
  let guestCount: number;
  beforeEach(async () => {
    const spec = withoutFaults(labSpec());
    guestCount = spec.guests.filter(({ template }) => template !== true).length;
    service = await startIntentService({ specs: [spec], pollIntervalMs: 500 });
    flows = await openFlows(service, 'aggregator');
    pages = (['proxbox.overview', 'proxbox.backups', 'proxbox.haStatus', 'proxbox.alarms'] as const).map(
      (type) => createPage(flows.context, type, clusterId) ?? assert.fail(),
    );
  });
  afterEach(async () => {
    for (const page of pages) page.dispose();
    flows.dispose();
    await service.stop();
  });

  const proxbox = (command: string) =>
    runCommand(
      [command, '--json'],
      { PROXBOX_URL: service.urls[0] ?? '', PROXBOX_API_KEY: people.mira },
      runOperatorCommandLine,
    );

  /** Reads the state and the totals from every place that shows them. */
  async function read() {
    const { model, clock } = flows.context;
    const { connection } = flows.server;
    const { stdout } = await proxbox('clusters');
    const tool = await queryTools.list_clusters?.run((route, options) => connection.read(route, options), {});
    const served = [JSON.parse(stdout), tool?.result].flatMap(
      (body) => queryRoutes.summary.reply.parse(body).clusters,
    );
    const { guests } = await connection.read(queryRoutes.guestStates, { query: { q: '!is:template' } });
    const [overview = '', backups = '', cluster = ''] = pages.map((page) =>
      pageText(page.build(clock.now())),
    );
    const tree = createFleetTree(model, clock);
    const treeTone = tree.row(clusterId)?.tone;
    const treeCounts = [tree.row(clusterId)?.alarmCount ?? 0, treeBadge(model).count];
    tree.dispose();
    const fractionIn = (shown: string) =>
      /Backed up\W+(\d+|Not checked|Checking)\D+(\d+)/
        .exec(shown)
        ?.slice(1)
        .join('/')
        .replace('Not checked', '?');
    return {
      treeTone,
      treeCounts,
      overview,
      cluster,
      statusBar: summarizeQuorum(model, clock.now()),
      healths: served.map(({ health }) => health),
      unknownCounts: [
        ...served.map((summary) => summary.guests.unknown),
        guests.filter(({ state }) => state === 'unknown').length,
      ],
      backedUp: [
        ...served.map(
          (summary) => `${summary.backups && formatBackedUpCount(summary.backups)}/${summary.backups?.total}`,
        ),
        fractionIn(overview),
        fractionIn(backups),
      ],
    };
  }

  function untilBackedUp(count: number | '?') {
    for (const page of pages) page.setVisible?.(true);
    return eventually(
      async () => {
        const shown = await read();
        // A new Backups page reads at once, while an open one waits for its next poll.
        if (shown.backedUp.at(-1) !== undefined && shown.backedUp.at(-1) !== shown.backedUp[0]) {
          pages[1]?.dispose();
          pages[1] = createPage(flows.context, 'proxbox.backups', clusterId) ?? assert.fail();
          pages[1].setVisible?.(true);
        }
        return shown;
      },
      ({ backedUp }) => backedUp.every((fraction) => fraction === `${count}/${guestCount}`),
    );
  }

  it('counts every guest while backups are loading', async () => {
    const { backedUp } = await read();
    assert.deepEqual(
      backedUp.map((fraction) => fraction?.split('/')[1]),
      Array(4).fill(String(guestCount)),
    );
  });

  it('leaves a test copy out of every total of backups', async () => {
    await untilBackedUp(guestCount);
    const { config } = putGuest(worldOf(service, 'lab'), {
      vmid: 990,
      node: 'pve1',
      status: 'stopped',
      tags: [testCopyTag],
    });
    config.set('description', copyMark('0'.repeat(24), 990)).delete('net0');
    await flows.until(() => flows.context.model.guest('guest:main.lab/990') !== undefined);
    await untilBackedUp(guestCount);
  });

  it('has one count of alarms during an outage, and keeps the backups of the failed node', async () => {
    await untilBackedUp(guestCount);
    // A paused guest raises an alarm that no count includes.
    putGuest(worldOf(service, 'lab'), { vmid: 990, node: 'pve1', status: 'paused' });
    await service.admin('/nodes/pve3/power', { on: false }, 'lab');
    const { model, clock } = flows.context;
    const outage = () => model.alarms.all().find(({ kind }) => kind === 'nodeLost');
    await flows.until(
      () => outage() !== undefined && model.alarms.all().some((alarm) => severityOf(alarm) === 'info'),
    );
    const sumIn = (text = '') => (text.match(/\d+/g) ?? []).reduce((sum, count) => sum + Number(count), 0);
    const readCounts = async () => {
      const { alarms }: { alarms: FleetAlarm[] } = JSON.parse((await proxbox('status')).stdout);
      const { treeCounts, statusBar, overview } = await read();
      const [, backups, cluster, alarmsPage] = pages.map((page) => page.build(clock.now()));
      return [
        alarms.filter(({ severity }) => severity !== 'info').length,
        ...treeCounts,
        1 +
          sumIn(
            messagePattern(statusBarMessages.otherAlarmsShort, { count: /\d+/ }).exec(statusBar.text)?.[0],
          ),
        sumIn(
          overview
            .split('\n')
            .find((line) => line.startsWith(problemListMessages.title()))
            ?.replace(messagePattern(problemListMessages.showAll), ''),
        ),
        sumIn(lineText(alarmsPage?.state ?? '')),
        ...[backups, cluster].map((page) => sumIn(page?.banners[0]?.buttons[0]?.label)),
      ];
    };
    await eventually(readCounts, (counts) => new Set(counts).size === 1);
    // The HA tab lists the affected guests instead.
    for (const page of pages.slice(0, 2))
      assert.ok(pageText(page.build(clock.now())).includes(outage()?.explanation ?? assert.fail()));

    await flows.until(
      () =>
        model.cluster(clusterId)?.backups?.unknown.includes(backupMessages.nodeOffline({ node: 'pve3' })) ===
        true,
    );
    guestCount += 1;
    await untilBackedUp(guestCount - 1);
  });

  it("has the counts and targets of a drain's confirmation on its page, even if the page has an older plan", async () => {
    await enableWrites(service, ['lab']);
    const key = predictionPageKey({ clusterId, nodes: ['pve1'], mode: 'maintenance' });
    const page = createPage(flows.context, 'proxbox.whatIf', key) ?? assert.fail();
    pages.push(page);
    const shown = () => pageText(page.build(flows.context.clock.now()));
    page.setVisible?.(true);
    await flows.until(() => shown().includes(predictionPageMessages.migratedTile()));
    page.setVisible?.(false);
    putGuest(worldOf(service, 'lab'), { vmid: 990, node: 'pve1', status: 'running' });
    await flows.until(() => flows.context.model.guest('guest:main.lab/990')?.status === 'running');

    let pageLines: string[] = [];
    const readPageAndCancel = () => {
      pageLines = shown().split('\n');
      return null;
    };
    const [prompt] = await flows.run('node.drain', 'node:main.lab/pve1', readPageAndCancel);
    assert.match(prompt?.text ?? '', /\b990\b/);
    const { steps } = parseResponse(
      drainPlanSchema,
      (await service.request('mira', 'GET', '/operate/clusters/lab/nodes/pve1/drain')).body,
    );
    const countIn = (format: MessageFormat<'count'>) =>
      Number(/\d+/.exec(messagePattern(format, { count: /\d+/ }).exec(pageLines.join('\n'))?.[0] ?? '')?.[0]);
    assert.deepEqual(
      [predictionPageMessages.guestsMigrated, predictionPageMessages.resourcesMove].map(countIn),
      ['migrate', 'maintenance'].map((action) => steps.filter((step) => step.action === action).length),
    );
    const moves = steps.flatMap(({ action, vmid, target }) =>
      action === 'migrate' ? { vmid: String(vmid), node: target ?? '' } : [],
    );
    assert.ok(moves.some(({ vmid }) => vmid === '990'));
    for (const { vmid, node } of moves)
      assert.ok(
        pageLines.some(
          (line) => line.includes(vmid) && line.includes(predictionPageMessages.drainMigrates({ node })),
        ),
        `${vmid} to ${node}`,
      );
  });

  it('is the same everywhere while calm, and while the cluster is down', async () => {
    await eventually(read, ({ treeTone }) => treeTone !== 'busy');
    const calm = await untilBackedUp(guestCount);
    assert.deepEqual(
      [calm.healths, calm.treeTone, calm.statusBar.background, calm.unknownCounts],
      [['ok', 'ok'], 'ok', 'none', [0, 0, 0]],
    );
    assert.ok(calm.cluster.includes(summaryMessages.ok()));

    service.simulator.faults.get('lab')?.set({ kind: 'down' });
    await service.simulator.updateListeners();
    await eventually(read, ({ treeTone, healths }) => treeTone === 'fail' && healths[0] === 'critical');
    const down = await untilBackedUp('?');
    assert.deepEqual(
      [down.healths, down.statusBar.background, down.unknownCounts],
      [['critical', 'critical'], 'error', Array(3).fill(guestCount)],
    );
    assert.ok(down.overview.includes(advisoryMessages.dataNotCurrent()));
    assert.ok(down.cluster.includes(summaryMessages.critical()));
    assert.ok(down.overview.includes(overviewMessages.unknownCount({ count: guestCount })));
    assert.ok(
      down.statusBar.text.includes(statusBarMessages.guestsUnknown()) ||
        down.statusBar.text.includes(statusBarMessages.guestsUnknownShort()),
    );
  });
});
