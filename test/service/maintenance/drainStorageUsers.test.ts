import assert from 'node:assert/strict';
import { operationCommandMessages } from '../../../src/ui/flows/operations/operationCommandMessages.ts';
import { type FlowHarness, openFlows } from '../../support/flows/flowHarness.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { putGuest } from '../../support/putGuest.ts';
import { enableWrites, type IntentService, startIntentService } from '../intentHarness.ts';
import { worldOf } from '../operations/proxmoxCallCases.ts';

describe('the Drain Node command, for a node with a virtual NAS that cannot move', () => {
  let service: IntentService;
  let mira: FlowHarness;
  before(async () => {
    service = await startIntentService({ config: { locations: [{ storage: 'nas', on: 'guest:4000' }] } });
    const spec = { vmid: 4_000, name: 'filer', node: 'pve1', storage: 'local-zfs' };
    putGuest(worldOf(service, 'lab'), spec).config.set('hostpci0', '0000:01:00');
    await enableWrites(service);
    mira = await openFlows(service, 'aggregator');
  });
  after(async () => {
    mira.dispose();
    await service.stop();
  });

  it('shuts down its users on other nodes if the user chooses that', async () => {
    const prompts = await mira.run('node.drain', 'node:main.lab/pve1', 'drain', 'filer', 'stop', 'pve1');
    assert.match(prompts[2]?.text ?? '', messagePattern(operationCommandMessages.stopUsersDetail));
    const { guests } = worldOf(service, 'lab');
    assert.deepEqual(
      [4_000, 102].map((vmid) => guests.get(vmid)?.status),
      ['stopped', 'stopped'],
    );
  });
});
