import assert from 'node:assert/strict';
import { exitCodes } from '../../../src/cli/exitCodes.ts';
import { runOperatorCommandLine } from '../../../src/cli/operator/operatorCommands.ts';
import type { RecoveryProgress } from '../../../src/contract/operate/recovery.ts';
import { nfs } from '../../../src/simulator/world/defaultWorld/commonSpecs.ts';
import { generateClusterSpecs } from '../../../src/simulator/world/generatedClusters.ts';
import { runPageAction } from '../../../src/ui/flows/pageAction.ts';
import { type FlowHarness, openFlows } from '../../support/flows/flowHarness.ts';
import { runCommand } from '../../support/runCommand.ts';
import { eventually } from '../harness.ts';
import { enableWrites, type IntentService, people, startIntentService } from '../intentHarness.ts';

const specs = generateClusterSpecs({
  clusterNames: ['lab'],
  nodes: 3,
  guests: 3,
  ha: 0,
  releases: ['9.2'],
}).map((spec) => ({
  ...spec,
  storages: [nfs],
  guests: spec.guests.map((guest) => ({ ...guest, storage: nfs.storage })),
}));
const command = 'recover --cluster lab --node lab-n03 --use-shared-disks --yes'.split(' ');

describe('the clients of a recovery with shared disks', () => {
  const { isTTY } = process.stdin;
  let service: IntentService;
  let flows: FlowHarness;
  const cli = (...words: string[]) =>
    runCommand(
      words,
      { PROXBOX_URL: service.urls[0] ?? '', PROXBOX_API_KEY: people.mira },
      runOperatorCommandLine,
    );
  const firstAction = () =>
    flows.context.model.alarms.all().find(({ kind }) => kind === 'nodeLost')?.actions[0]?.action;
  const readRuns = async () =>
    (await service.request('mira', 'GET', '/operate/recoveries')).body
      .recoveries as unknown as RecoveryProgress[];
  const awaitBlock = async () =>
    (await eventually(readRuns, (runs) => runs.length > 0))[0]?.root_step?.commands ?? assert.fail();
  const move = () => service.admin('/move-configuration', { vmid: 102, node: 'lab-n02' }, 'lab');

  beforeEach(async () => {
    process.stdin.isTTY = false;
    service = await startIntentService({ specs, pollIntervalMs: 500, callDeadlineMs: 2_000 });
    await enableWrites(service, ['lab']);
    flows = await openFlows(service, 'aggregator');
    await service.request('mira', 'GET', '/fleet/backups');
    await service.admin('/nodes/lab-n03/power', { on: false });
    await flows.until(() => firstAction()?.kind === 'recoverGuests');
  });
  afterEach(async () => {
    process.stdin.isTTY = isTTY;
    flows.dispose();
    await service.stop();
  });

  it('need the phrase despite --yes, print the block once and unindented, and wait for the move', async () => {
    assert.notEqual((await cli(...command)).code, exitCodes.ok);
    assert.deepEqual(await readRuns(), []);
    const running = cli(...command, '--confirm-off', 'lab-n03 is off');
    const block = await awaitBlock();
    await move();
    const { code, stderr } = await running;
    assert.equal(code, exitCodes.ok, stderr);
    assert.equal(stderr.split(`\n${block.join('\n')}\n`).length, 2, stderr);
  });

  it('reject the option without a node', async () => {
    assert.equal((await cli('recover', '--cluster', 'lab', '--use-shared-disks')).code, exitCodes.failed);
  });

  it('lead from the alarm to a page that offers the block', async () => {
    const action = firstAction();
    assert.ok(action?.kind === 'recoverGuests');
    await runPageAction(flows.context, action);
    const form = await flows.form().settled();
    flows.answers.push('lab-n03 is off');
    await form.submit();
    const block = await awaitBlock();
    await flows.until(() => block.every((line) => form.text.includes(line)));
    await move();
    await eventually(readRuns, ([run]) => run?.state === 'succeeded');
  });
});
