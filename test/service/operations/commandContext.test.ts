import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { type FlowHarness, openFlows } from '../../support/flows/flowHarness.ts';
import { enableWrites, type IntentService, startIntentService } from '../intentHarness.ts';

const runner = 'guest:main.lab/110';
const netbox = 'guest:main.lab/251';

describe('the context of a command', () => {
  let service: IntentService;
  let flows: FlowHarness;
  before(async () => {
    service = await startIntentService({ clusters: ['lab'] });
    await enableWrites(service, ['lab']);
    flows = await openFlows(service, 'proxmox');
  });
  after(async () => {
    flows.dispose();
    await service.stop();
  });

  function show(page: string, ...inTree: string[]): void {
    flows.context.host.activePageKey = (type) =>
      type === `proxbox.${page.split(':')[0]}` ? page : undefined;
    flows.context.host.treeSelection = () => inTree;
    flows.context.host.activeConsoleId = () => undefined;
  }

  async function firstPrompt(command: string, argument?: string | null): Promise<string> {
    const [prompt] = await flows.run(command, argument, null);
    return `${prompt?.kind} ${prompt?.text}`;
  }

  it('is the open guest, unless the command has a row', async () => {
    show(runner);
    assert.match(await firstPrompt('guest.reboot'), /^modal .*ci-runner-1/);
    assert.match(await firstPrompt('guest.reboot', netbox), /^modal .*netbox/);
  });

  it('is not the open guest if the editor has lost the row of a menu', async () => {
    show(runner);
    for (const command of [
      'guest.reboot',
      'guest.delete',
      'guest.rename',
      'guest.rollBack',
      'row.openConsole',
    ])
      assert.match(await firstPrompt(command, null), /^search/, command);
  });

  it("is the guest of a console or a form, but is asked for beside another guest's page", async () => {
    const { host } = flows.context;
    show(runner);
    host.activeConsoleId = () => netbox;
    assert.match(await firstPrompt('guest.reboot'), /^search/);
    host.activePageKey = () => undefined;
    assert.match(await firstPrompt('guest.reboot'), /^modal .*netbox/);
    show('');
    host.activePageKey = (type) => (type === 'proxbox.plan' ? `form:hardware/${runner}` : undefined);
    assert.match(await firstPrompt('guest.reboot'), /^modal .*ci-runner-1/);
  });

  it('takes notes without a dialog, but asks before it removes them', async () => {
    show(runner);
    await flows.run('guest.editNotes', undefined, 'Owner: ops');
    const [editor, dialog] = await flows.run('guest.editNotes', undefined, '', null);
    assert.deepEqual([editor?.text.trim(), dialog?.kind], ['Owner: ops', 'ask']);
  });

  it('is asked for when space is freed', async () => {
    const [prompt] = await flows.run('storage.freeSpace', undefined, null);
    assert.match(prompt?.choices.join(' ') ?? '', /^(storage:\S+ ?)+$/);
  });

  it('is every guest that is selected in the tree', async () => {
    show('guest:main.lab/101', runner, netbox);
    assert.match(await firstPrompt('guest.reboot'), /ci-runner-1.*netbox/s);
  });

  it('is the open node, which supplies no guest', async () => {
    show('node:main.lab/pve2');
    await flows.run('row.manageInProxmox', undefined, 'Updates');
    assert.match(flows.shown.urls.at(-1) ?? '', /node\/pve2:=tasks:=apt/);
    assert.match(await firstPrompt('guest.reboot'), /^search/);
  });

  it('leads to the shell in Proxmox if the node refuses one to a token', async () => {
    show('node:main.lab/pve2');
    mock.method(flows.context.host, 'notify', async () => 'proxmox', { times: 1 });
    await flows.run('row.openConsole', undefined);
    assert.match(flows.shown.urls.at(-1) ?? '', /node\/pve2:=tasks:=jsconsole/);
  });

  it('is asked for if the command cannot mean the open guest', async () => {
    show(runner);
    for (const command of ['guest.start', 'guest.open', 'node.reboot'])
      assert.match(await firstPrompt(command), /^search/, command);
  });
});
