import assert from 'node:assert/strict';
import { ClientError, fleetError } from '../../../src/client/clientError.ts';
import { type FlowHarness, openFlows } from '../../support/flows/flowHarness.ts';
import { type IntentService, startIntentService } from '../intentHarness.ts';

describe('acknowledging an alarm over a poor connection', () => {
  let service: IntentService;
  let flows: FlowHarness;
  const alarm = () => flows.context.model.alarms.all().find(({ kind }) => kind === 'guestHalted');
  beforeEach(async () => {
    service = await startIntentService({ pollIntervalMs: 500 });
    (service.simulator.world.cluster('lab').world.guests.get(110) ?? assert.fail()).status = 'io-error';
    flows = await openFlows(service, 'aggregator');
    await flows.until(() => alarm() !== undefined);
  });
  afterEach(async () => {
    flows.dispose();
    await service.stop();
  });

  it('reaches the aggregator while the stream reconnects', async () => {
    const { connection } = flows.server;
    connection.reconnect({ needsSnapshot: true });
    assert.notEqual(connection.state.kind, 'live');
    await flows.run('quorum.acknowledge', alarm()?.id ?? assert.fail());
    assert.match((await service.request('mira', 'GET', '/fleet/alarms')).text, /"acknowledgement":\{/);
  });

  it('is local after a failed request only if the user chooses that', async () => {
    flows.server.intent.acknowledge = () =>
      Promise.reject(new ClientError(fleetError('timeout', 'timed out')));
    await flows.run('quorum.acknowledge', alarm()?.id);
    assert.equal(flows.shown.notifications.length, 1);
    assert.equal(alarm()?.acknowledged, null);

    Object.assign(flows.context.host, { notify: async () => 'local' });
    await flows.run('quorum.acknowledge', alarm()?.id);
    await flows.until(() => alarm()?.acknowledged != null);
  });
});
