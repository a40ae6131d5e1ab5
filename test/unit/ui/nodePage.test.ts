import assert from 'node:assert/strict';
import { ClientError } from '../../../src/client/clientError.ts';
import type { Block, LineFact } from '../../../src/contract/pages/page.ts';
import { stateMessages } from '../../../src/domain/states/stateMessages.ts';
import { connectionErrorMessages } from '../../../src/domain/text/connectionErrorMessages.ts';
import { nodeJournalMessages } from '../../../src/domain/text/nodeJournalMessages.ts';
import { alarmViewMessages } from '../../../src/ui/alarms/alarmViewMessages.ts';
import { taskListMessages } from '../../../src/ui/history/taskListMessages.ts';
import { logInputs } from '../../../src/ui/node/nodeLog.ts';
import { nodeFailureMessages, nodePageMessages } from '../../../src/ui/node/nodePageMessages.ts';
import { nodeDiskMessages, nodeServiceMessages } from '../../../src/ui/node/nodeTabMessages.ts';
import { nodeTabs } from '../../../src/ui/node/nodeTabs.ts';
import { dataNoticeMessages } from '../../../src/ui/pages/dataNoticeMessages.ts';
import type { ContentBlock, PageContent } from '../../../src/ui/pages/pageController.ts';
import { commonMessages } from '../../../src/ui/text/commonMessages.ts';
import { updateMessages } from '../../../src/ui/updates/updateMessages.ts';
import {
  buildCluster,
  buildError,
  buildGuest,
  buildNode,
  buildOfflineNode,
  builtAtMs,
} from '../../support/fleetBuilders.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { nodePageFleet, showNodePage } from '../../support/nodePageHarness.ts';

function flatten(blocks: readonly (Block | ContentBlock)[]): (Block | ContentBlock)[] {
  return blocks.flatMap((block) => ('blocks' in block ? flatten(block.blocks) : [block]));
}

/** Returns the JSON of a fact's value. */
function fact({ blocks }: PageContent, label: string): string {
  const facts = flatten(blocks).flatMap((block) =>
    block.kind === 'facts' ? (block.facts as LineFact[]) : [],
  );
  return JSON.stringify(facts.find((candidate) => candidate.label === label)?.line ?? assert.fail(label));
}

/** Returns the states in the page's lists. */
function states({ blocks }: PageContent) {
  return flatten(blocks)
    .flatMap((block) => (block.kind === 'list' ? block.rows.flatMap(({ cells }) => cells) : []))
    .flatMap((cell) => (typeof cell === 'string' ? [] : cell))
    .flatMap((span) => (typeof span === 'object' && 'state' in span ? [span.state] : []));
}

describe('the node page', () => {
  it('names a standalone node only once', async () => {
    const clusters = [buildCluster('prod', { mode: 'standalone', name: 'pve1' })];
    const { breadcrumb = [], tab } = (await showNodePage({ ...nodePageFleet(), clusters })).content();
    assert.deepEqual([tab, breadcrumb.filter(({ label }) => label === 'pve1')], ['pve1', []]);
  });

  it('has a breadcrumb, four actions and a chart for CPU, memory and network', async () => {
    const { content, input, commands } = await showNodePage();
    const { breadcrumb, buttons, menus = [], blocks } = content();
    assert.deepEqual(breadcrumb?.at(-1)?.action, { kind: 'open', id: 'cluster:demo.prod' });
    assert.equal(buttons.length + menus.length, 4);
    const tiles = blocks.flatMap((block) => (block.kind === 'tiles' ? block.tiles : []));
    assert.deepEqual(
      tiles.map(({ chart }) => chart?.timesSeconds.length),
      [60, 60, 60],
    );
    await input('shell');
    await input('proxbox.node.reboot');
    assert.deepEqual(commands, [['proxbox.row.openConsole', 'node:demo.prod/pve1']]);
  });

  it('reads only what the visible tab needs, and nothing while it is hidden', async () => {
    const { page, input, requests, clock } = await showNodePage();
    await input('timeframe', 'week');
    await input('tab', 'services');
    await input('tab', 'nonsense');
    await clock.advance(30_000);
    page.setVisible?.(false);
    await clock.advance(600_000);
    assert.deepEqual(
      requests.map(({ parts, timeframe }) => `${parts} ${timeframe}`),
      ['status,load hour', 'status,load week', 'services week', 'services week'],
    );
  });

  it('predicts which guests its failure would leave down', async () => {
    const { content } = await showNodePage();
    assert.match(fact(content(), nodeFailureMessages.quorum()), /"tone":"warn"/);
    assert.match(fact(content(), nodeFailureMessages.down()), /guest:demo.prod\/103/);
  });

  it('updates the prediction when the cluster changes', async () => {
    const { content, connection, model } = await showNodePage();
    content();
    connection.change({ guests: [buildGuest(104, { haManaged: 'notManaged', haState: null })] });
    model.flushChanges();
    assert.match(fact(content(), nodeFailureMessages.down()), /guest:demo.prod\/104/);
  });

  it('shows a disk with unreadable sectors as failed, although its SMART verdict is PASSED', async () => {
    const { content, input, connection, model } = await showNodePage();
    const flagged = [
      {
        path: '/dev/nvme0n1',
        model: null,
        serial: 'S1234567',
        smartFailure: '8 sectors',
        lifeLeftPercent: null,
      },
    ];
    const disks = { count: 3, unknownCount: 0, minLifeLeftPercent: null, flagged };
    connection.change({
      nodes: [buildNode('pve1', { diskHealth: { zfsPools: [], disks, readErrors: [] } })],
    });
    model.flushChanges();
    await input('tab', 'disks');
    assert.equal(states(content())[0]?.code, nodeDiskMessages.failed.code);
  });

  it('shows nothing as healthy once the node is offline, and keeps the problems', async () => {
    const { content, text, input, connection, model, overrides } = await showNodePage();
    await input('tab', 'disks');
    assert.ok(states(content()).some(({ tone }) => tone === 'ok'));
    overrides.disks = { error: buildError({ code: 'nodeUnreachable' }) };
    connection.change({ nodes: [buildOfflineNode('pve1', builtAtMs)] });
    model.flushChanges();
    await input('tab', 'disks');
    const [passed, failed] = states(content());
    assert.deepEqual(
      [passed?.code, failed?.code],
      [stateMessages.lastKnown.code, nodeDiskMessages.failed.code],
    );
    assert.match(text(), messagePattern(nodePageMessages.offline));
    assert.match(text(), messagePattern(dataNoticeMessages.staleData));
    assert.ok(content().buttons.every(({ disabledReason }) => typeof disabledReason === 'string'));
  });

  it('leads with the affected guests and the next step while the node is offline', async () => {
    const { content, connection, model } = await showNodePage();
    connection.change({ nodes: [buildOfflineNode('pve1', builtAtMs - 48_000)] });
    model.flushChanges();
    const outage = { ...content(), blocks: content().blocks.slice(0, 1) };
    assert.match(fact(outage, commonMessages.guests()), /guest:demo.prod\/103/);
    assert.ok(fact(outage, alarmViewMessages.nextStep()).includes(stateMessages.checkPowerAndNetwork()));
    assert.throws(() => fact(content(), nodeFailureMessages.quorum()));
    assert.ok(content().blocks.some(({ kind }) => kind === 'tiles'));
  });

  it('names the privilege that the system log needs', async () => {
    const { text, input, overrides } = await showNodePage();
    Object.assign(overrides, {
      before: [],
      error: buildError({ code: 'forbidden' }),
      missingPrivilege: 'Sys.Syslog',
    });
    await input('tab', 'log');
    assert.match(text(), messagePattern(nodeJournalMessages.needsPrivilege, { privilege: 'Sys.Syslog' }));
    assert.doesNotMatch(text(), messagePattern(nodeJournalMessages.empty));
  });

  it('says on every tab that an older server lacks the data', async () => {
    const { text, input, connection } = await showNodePage();
    connection.responder = () => {
      throw new ClientError(buildError({ code: 'unsupported' }));
    };
    for (const tab of nodeTabs.filter((name) => name !== 'guests').reverse()) {
      await input('tab', tab);
      assert.match(text(), messagePattern(connectionErrorMessages.updateAggregator), tab);
    }
  });

  it('loads as soon as its node is listed, as after a window reload', async () => {
    const { text, connection, clock } = await showNodePage(null);
    assert.match(text(), messagePattern(nodePageMessages.notFoundExplanation));
    connection.setRecords(nodePageFleet());
    await clock.advance(1_000);
    assert.match(text(), /6\.17\.2-1-pve/);
  });

  it('flags a stopped service only if the node needs it', async () => {
    const { content, text, input } = await showNodePage();
    await input('tab', 'services');
    assert.deepEqual(
      states(content()).map(({ tone }) => tone),
      ['ok', 'fail', 'off'],
    );
    assert.match(text(), messagePattern(nodeServiceMessages.notRunning, { services: 'pvestatd', count: 1 }));
  });

  it('counts updates and reports a kernel that is not running yet', async () => {
    const { text, input } = await showNodePage();
    await input('tab', 'versions');
    assert.match(text(), messagePattern(updateMessages.available, { count: 1 }));
    assert.match(text(), messagePattern(updateMessages.rebootNeededExplanation, { newest: '6.17.13-4-pve' }));
    assert.match(text(), messagePattern(updateMessages.newestInCluster, { version: '9.1.5' }));
  });

  it('filters and copies the system log', async () => {
    const { text, input, commands } = await showNodePage();
    await input('tab', 'log');
    await input(logInputs.filter, 'DOWN knet');
    assert.doesNotMatch(text(), /pvedaemon/);
    await input(logInputs.copy);
    assert.match(String(commands[0]), /^[^\n]+link: 0 is down$/);
  });

  it('pages through the system log by time', async () => {
    const { text, input, requests } = await showNodePage();
    await input('tab', 'log');
    await input(logInputs.time, '2h');
    await input(logInputs.time, '2026-02-30');
    assert.match(text(), messagePattern(nodeJournalMessages.invalidTime));
    for (const name of [logInputs.later, logInputs.earlier, logInputs.latest]) await input(name);
    assert.deepEqual(
      requests
        .filter(({ path }) => path?.endsWith('journal'))
        .map(({ at }) => at && (builtAtMs - Number(at)) / 60_000),
      [undefined, 120, 115, 180, undefined],
    );
  });

  it('shows the end of the system log with a server that cannot select a time', async () => {
    const { text, input, connection } = await showNodePage();
    const { responder } = connection;
    connection.responder = (path, ...rest) => {
      if (path.endsWith('journal')) throw new ClientError(buildError({ code: 'unsupported' }));
      return responder?.(path, ...rest);
    };
    await input('tab', 'log');
    assert.match(text(), /link: 0 is down/);
  });

  it('lists tasks with the person who started them', async () => {
    const { text, input, requests } = await showNodePage();
    await input('tab', 'tasks');
    assert.deepEqual(requests.at(-1), { path: '/fleet/tasks', cluster: 'prod', node: 'pve1' });
    assert.equal(text().match(/mira/g)?.length, 1);
  });

  it('lists the nodes whose tasks are missing for the same reason in one notice', async () => {
    const { text, input, overrides } = await showNodePage();
    const unreadableNodes = ['pve2', 'pve1'].map((node) => ({ cluster: 'prod', node, error: buildError() }));
    Object.assign(overrides, { tasks: [], unreadableNodes });
    await input('tab', 'tasks');
    assert.match(text(), messagePattern(taskListMessages.nodeFailed, { node: 'pve1, pve2' }));
  });

  it('does not claim that no task failed if the node did not respond', async () => {
    const { text, input, overrides } = await showNodePage();
    Object.assign(overrides, {
      tasks: [],
      unreadableNodes: [{ cluster: 'prod', node: 'pve1', error: buildError() }],
    });
    await input('tab', 'tasks');
    await input('taskFilter', 'failed');
    assert.match(text(), messagePattern(taskListMessages.nodeFailed, { node: 'pve1' }));
    assert.doesNotMatch(text(), messagePattern(taskListMessages.noneFailed));
  });
});
