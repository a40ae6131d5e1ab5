import assert from 'node:assert/strict';
import type { AcceptanceTests, Lab } from '../support/lab.ts';

/** This test runs alone, because replication jobs wait for the scheduler that it stops. */
export default {
  runningGuests: 0,
  define: (lab) => describe('services', () => defineTests(lab)),
} satisfies AcceptanceTests;

function defineTests({ aggregator, pve, layout: { nodeB: node } }: Lab): void {
  const service = 'pvescheduler';
  const path = `/nodes/${node}/services`;
  const isRunning = async () =>
    (await pve.get<{ name: string; state: string }[]>(path)).find(({ name }) => name === service)?.state ===
    'running';
  afterEach(() => pve.write('POST', `${path}/${service}/start`));

  it('starts a stopped service', async () => {
    await pve.write('POST', `${path}/${service}/stop`);
    assert.equal(await isRunning(), false);
    await aggregator.expectSuccess({ operation: 'start_service', node, options: { service } });
    assert.equal(await isRunning(), true);
  });
}
