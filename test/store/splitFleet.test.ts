import assert from 'node:assert/strict';
import { runOperatorCommandLine } from '../../src/cli/operator/operatorCommands.ts';
import { exitCodeByState } from '../../src/cli/status/fleetStatus.ts';
import { generateClusterSpecs } from '../../src/simulator/world/generatedClusters.ts';
import { eventually } from '../service/harness.ts';
import { type IntentService, people, startIntentService } from '../service/intentHarness.ts';
import { type FlowHarness, openFlows } from '../support/flows/flowHarness.ts';
import { runCommand } from '../support/runCommand.ts';
import { createPostgresDatabase } from './support/sharedPostgres.ts';

describe('a fleet that is split between two aggregators on one PostgreSQL', () => {
  type Part = { readonly name: string; readonly service: IntentService; readonly flows: FlowHarness };
  let east: Part;
  let west: Part;

  const status = ({ service }: Part, program?: typeof runOperatorCommandLine) =>
    runCommand(['status', '--url', service.urls[0] ?? ''], { PROXBOX_API_KEY: people.mira }, program);

  before(async () => {
    const url = await createPostgresDatabase();
    const start = async (name: string): Promise<Part> => {
      const service = await startIntentService({
        store: { kind: 'postgres', url },
        specs: generateClusterSpecs({ clusterNames: [name], nodes: 3, guests: 2, ha: 0, releases: ['8.4'] }),
      });
      return { name, service, flows: await openFlows(service, 'aggregator', 'mira', name) };
    };
    east = await start('east');
    west = await start('west');
  });
  after(async () => {
    for (const { flows, service } of [east, west]) {
      flows.dispose();
      await service.stop();
    }
  });

  it("names the other aggregator's cluster in each status", async () => {
    for (const [own, other] of [
      [east, west],
      [west, east],
    ] as const) {
      const { stdout, stderr } = await status(own, runOperatorCommandLine);
      assert.ok(stdout.includes(own.name) && !stdout.includes(other.name), stdout);
      assert.ok(stderr.includes(other.name), stderr);
    }
  });

  it('is whole in a model that is connected to both', async () => {
    const { model } = east.flows.context;
    model.setConnections(
      [east, west].map(({ name, flows }) => ({ ...flows.server, id: name, kind: 'aggregator', tls: null })),
    );
    for (const { name } of [east, west])
      assert.equal(model.cluster(`cluster:${name}.${name}`)?.sections.resources.state, 'read');
    assert.equal(model.cluster('cluster:east.west'), undefined);
  });

  it('fails the monitoring check of only the aggregator whose node is offline', async () => {
    await east.service.admin('/nodes/east-n03/power', { on: false }, 'east');
    await eventually(
      () => status(east),
      ({ code }) => code === exitCodeByState.critical,
    );
    const { code, stdout } = await status(west);
    // Its guests have no backup, which is a warning once that has been checked.
    assert.ok(code === exitCodeByState.ok || code === exitCodeByState.warning, stdout);
    assert.match(stdout, /\beast\b/);
  });
});
