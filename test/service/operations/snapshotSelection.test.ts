import assert from 'node:assert/strict';
import { queryRoutes } from '../../../src/contract/fleet/queryRoutes.ts';
import { routes } from '../../../src/contract/fleet/routes.ts';
import type { ToolbarBlock } from '../../../src/contract/pages/page.ts';
import { withRemovalDate } from '../../../src/domain/snapshots/removalDate.ts';
import { operationCommandMessages } from '../../../src/ui/flows/operations/operationCommandMessages.ts';
import { runPageAction } from '../../../src/ui/flows/pageAction.ts';
import { createPage } from '../../../src/ui/flows/pageKinds.ts';
import { menuSubject } from '../../../src/ui/flows/row/menuSubject.ts';
import type { PageController } from '../../../src/ui/pages/pageController.ts';
import { type FlowHarness, openFlows } from '../../support/flows/flowHarness.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { eventually } from '../harness.ts';
import { enableWrites, type IntentService, startIntentService } from '../intentHarness.ts';

const id = (vmid: number): string => `guest:main.lab/${vmid}`;

describe('the snapshots of a selection', () => {
  let service: IntentService;
  let flows: FlowHarness;
  let page: PageController;
  beforeEach(async () => {
    service = await startIntentService();
    await enableWrites(service, ['lab']);
    flows = await openFlows(service, 'proxmox');
    const options = { name: 'Pre-Patch', description: withRemovalDate('', '2027-01-06') };
    const steps = [110, 111].map((vmid) => ({ operation: 'snapshot', vmid, options }) as const);
    await flows.server.intent.operate('lab', { runUuid: 'take', steps });
    await eventually(
      () => flows.server.intent.run('take'),
      (run) => run?.overall === 'succeeded',
    );
    page = createPage(flows.context, 'proxbox.guests', '') ?? assert.fail();
    page.setVisible?.(true);
    flows.context.host.activePageKey = () => page.pageKey;
  });
  afterEach(async () => {
    page.dispose();
    flows.dispose();
    await service.stop();
  });

  const blocks = () => page.build(Date.now()).blocks;
  const rowIds = () =>
    blocks().flatMap((block) => (block.kind === 'grid' ? block.rows.map((row) => row.id) : []));
  const input = (name: string, value: string) =>
    page.handle({ kind: 'input', name: `guests.${name}`, value });
  const namesOf = async (vmid: number) =>
    (await flows.server.connection.guestDetail('lab', vmid, 'hour')).snapshots?.map(({ name }) => name);

  it('are found by name, with their removal date, through the routes', async () => {
    const { connection } = flows.server;
    const result = await eventually(
      () => connection.read(queryRoutes.guestStates, { query: { q: 'snapshot:pre-patch' } }),
      ({ undecided }) => undecided === 0,
    );
    assert.deepEqual(
      result.guests.map(({ vmid }) => vmid),
      [110, 111],
    );
    const { guests } = await connection.read(routes.fleetBackups, { query: { cluster: 'lab', vmid: 110 } });
    assert.equal(guests[0]?.snapshots?.at(-1)?.removeAfter, '2027-01-06');
  });

  it('are deleted with one button and one confirmation once the table is filtered by their name', async () => {
    await input('filter', '!snapshot:pre-patch');
    assert.deepEqual(rowIds(), [], 'unknown snapshots must not match a negated filter');
    await input('filter', 'snapshot:pre-patch');
    await flows.until(() => rowIds().length === 2);
    await input('selectAll', 'true');
    const toolbar = blocks().find(
      (block): block is ToolbarBlock & { id: string } => block.kind === 'toolbar',
    );
    const action = toolbar?.buttons[0]?.action;
    assert.ok(action?.kind === 'operate');
    flows.answers.push('yes');
    await runPageAction(flows.context, action);
    assert.deepEqual([await namesOf(110), await namesOf(111)], [[], []]);
    await flows.until(() => rowIds().length === 0);
  });

  it('are offered by the Command Palette, which skips the guests that lack the chosen one', async () => {
    await flows.until(() => rowIds().includes(id(103)));
    for (const vmid of [103, 110, 111]) await input('toggle', id(vmid));
    const [picker, dialog] = await flows.run('guest.deleteSnapshot', undefined, 'Pre-Patch', 'yes');
    assert.deepEqual(picker?.choices, ['Pre-Patch', 'before-upgrade', 'nightly']);
    assert.doesNotMatch(dialog?.text ?? '', /db-01/);
    assert.deepEqual([await namesOf(110), await namesOf(111), (await namesOf(103))?.length], [[], [], 2]);
  });

  it('are all affected by an action from More Actions', async () => {
    const selection = [id(110), id(111)];
    const [actions] = await flows.run('guest.moreActions', selection, 'Delete Snapshot', 'Pre-Patch', 'yes');
    assert.match(
      actions?.text ?? '',
      messagePattern(operationCommandMessages.guestWithSelection, { count: 1 }),
    );
    assert.deepEqual([await namesOf(110), await namesOf(111)], [[], []]);
  });

  it('name every guest that an action skips', async () => {
    await flows.run('guest.shutdown', [id(110), id(105), id(901)], null);
    assert.match(flows.shown.notifications.join(), /VM 105\).*VM 901\)/);
  });

  it('are what the menu of a selected row acts on, but not that of another row', async () => {
    await flows.until(() => rowIds().includes(id(103)));
    for (const vmid of [110, 111]) await input('toggle', id(vmid));
    assert.match(
      menuSubject(flows.context, id(110)),
      messagePattern(operationCommandMessages.guestWithSelection, { count: 1 }),
    );
    assert.equal(menuSubject(flows.context, id(103)), 'db-01 (VM 103)');
    const [other] = await flows.run('guest.deleteSnapshot', { rowId: id(103) }, null);
    assert.ok(!other?.choices.includes('Pre-Patch'));
    await flows.run('guest.deleteSnapshot', { rowId: id(110) }, 'Pre-Patch', 'yes');
    assert.deepEqual(await namesOf(111), []);
  });
});
