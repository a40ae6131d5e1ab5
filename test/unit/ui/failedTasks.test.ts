import assert from 'node:assert/strict';
import type { TableModel } from '../../../src/contract/pageElements.ts';
import { taskName, taskState } from '../../../src/ui/changes/guestTasks.ts';
import type { PageController } from '../../../src/ui/pages/pageController.ts';
import { failedTaskMessages } from '../../../src/ui/tasks/failedTaskMessages.ts';
import {
  failedTasksPageKey,
  openFailedTasksPage,
  rangeStartMs,
} from '../../../src/ui/tasks/failedTasksPage.ts';
import { commonMessages } from '../../../src/ui/text/commonMessages.ts';
import { settle } from '../../support/fakeClock.ts';
import { buildError, buildFleet, builtAtMs, joinFleets } from '../../support/fleetBuilders.ts';
import { vmLabel } from '../../support/guestLabels.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { assertIncludes } from './expectedTexts.ts';
import { onlyConnection, openModel } from './support.ts';

const upid = 'UPID:pve1:1:1:1:vzdump:101:root@pam:';
const task = {
  cluster: 'prod',
  upid,
  node: 'pve1',
  type: 'vzdump',
  vmid: 101,
  user: 'root@pam',
  startSeconds: builtAtMs / 1000 - 7_200,
  endSeconds: builtAtMs / 1000 - 7_140,
  status: 'job errors',
};

async function open(scope: string | null, reply: object) {
  const fixture = openModel({ demo: buildFleet('prod') });
  const queries: Readonly<Record<string, string>>[] = [];
  onlyConnection(fixture).responder = (path, query) => {
    assert.equal(path, '/fleet/failed-tasks');
    queries.push(query);
    return { serverTimeMs: builtAtMs, ...reply };
  };
  const page = openFailedTasksPage(failedTasksPageKey(scope), {
    model: fixture.model,
    clock: fixture.clock,
    run: async () => undefined,
    copy: async () => undefined,
  });
  assert.ok(page);
  page.setVisible?.(true);
  await settle();
  return { page, queries, fixture };
}

function table(page: PageController): TableModel {
  const [block] = page.build(builtAtMs).blocks;
  assert.ok(block?.kind === 'liveTable');
  return block.source.fullTable();
}

describe('failed tasks', () => {
  it('are listed with their result and open the task log', async () => {
    const { page, queries } = await open(null, { tasks: [task] });
    const [row] = table(page).rows;
    assert.deepEqual(
      [row?.cells.task?.text, row?.cells.result?.text, row?.cells.cluster?.text, row?.cells.duration?.text],
      [`${taskName('vzdump')} ${vmLabel(101, 'guest-101')}`, taskState(task, 0).label, 'prod', '1m'],
    );
    assertIncludes(row?.cells.result?.text, 'job errors');
    assert.deepEqual(row?.open, { kind: 'taskLog', id: 'cluster:demo.prod', upid });
    assert.deepEqual(Object.keys(queries[0] ?? {}), ['since']);
    page.dispose();
  });

  it('are counted separately from tasks that completed with warnings', async () => {
    const { page } = await open(null, { tasks: [{ ...task, status: 'WARNINGS: 1' }] });
    assert.equal(
      page.build(builtAtMs).summary,
      `${failedTaskMessages.summary({ count: 0 })}, ${failedTaskMessages.withWarnings({ count: 1 })}`,
    );
    page.dispose();
  });

  it('are queried for the selected node, cluster and time range', async () => {
    const { page, queries } = await open('node:demo.prod/pve2', { tasks: [] });
    assert.deepEqual([queries[0]?.cluster, queries[0]?.node], ['prod', 'pve2']);
    assert.equal(page.build(builtAtMs).title, failedTaskMessages.nodeTitle({ node: 'pve2' }));
    assert.equal(table(page).emptyText, failedTaskMessages.empty());
    void page.handle({ kind: 'input', name: 'range', value: 'week' });
    void page.handle({ kind: 'input', name: 'cluster', value: 'all' });
    void page.handle({ kind: 'input', name: 'range', value: 'century' });
    await settle();
    assert.equal(page.pageKey, failedTasksPageKey(null, 'week'));
    assert.deepEqual(queries.at(-1), { since: String(builtAtMs / 1000 - 7 * 86_400) });
    page.dispose();
  });

  it('are queried as soon as the cluster is loaded, as after a window reload', async () => {
    const fixture = openModel({ demo: joinFleets() });
    onlyConnection(fixture).responder = () => ({ serverTimeMs: builtAtMs, tasks: [task] });
    const page = openFailedTasksPage(failedTasksPageKey('cluster:demo.prod'), {
      model: fixture.model,
      clock: fixture.clock,
      run: async () => undefined,
      copy: async () => undefined,
    });
    assert.ok(page);
    page.setVisible?.(true);
    await settle();
    assert.deepEqual(
      [page.build(builtAtMs).subtitle, table(page).rows.length],
      [commonMessages.allClusters(), 0],
    );
    let changes = 0;
    page.onDidChange(() => {
      changes += 1;
    });
    onlyConnection(fixture).change(buildFleet('prod'));
    await fixture.clock.advance(1_000);
    assert.ok(changes > 0);
    assert.deepEqual([page.build(builtAtMs).subtitle, table(page).rows.length], ['prod', 1]);
    page.dispose();
  });

  it('are reported as incomplete if a node or server did not respond', async () => {
    const error = { ...buildError({ code: 'nodeUnreachable' }), message: 'pve3 is offline.' };
    const unreadableNodes = [{ cluster: 'prod', node: 'pve3', error }];
    const { page, fixture } = await open(null, {
      tasks: [],
      unreadableNodes,
      truncatedNodes: [{ cluster: 'prod', node: 'pve1' }],
    });
    assert.equal(table(page).emptyText, failedTaskMessages.emptyIncomplete());
    assert.equal(page.build(builtAtMs).summary, failedTaskMessages.incomplete());
    assert.equal(
      table(page).notice,
      [
        failedTaskMessages.nodeLoadFailed({ node: 'pve3', cluster: 'prod', error: 'pve3 is offline.' }),
        failedTaskMessages.truncated({ node: 'pve1', cluster: 'prod' }),
      ].join(' '),
    );
    onlyConnection(fixture).responder = () => {
      throw new Error('no such route');
    };
    void page.handle({ kind: 'input', name: 'range', value: 'day' });
    await settle();
    assert.match(table(page).notice ?? '', messagePattern(failedTaskMessages.loadFailed, { source: 'demo' }));
    page.dispose();
  });

  it('for last night start on the previous evening', () => {
    const at = (day: number, hour: number) => new Date(2026, 0, day, hour).getTime();
    assert.equal(rangeStartMs('night', at(8, 3)), at(7, 18));
    assert.equal(rangeStartMs('night', at(8, 9)), at(7, 18));
    assert.equal(rangeStartMs('night', at(8, 20)), at(7, 18));
    assert.equal(rangeStartMs('night', at(8, 23)), at(8, 18));
  });
});
