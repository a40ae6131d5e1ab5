import assert from 'node:assert/strict';
import { queryRoutes } from '../../../src/contract/fleet/queryRoutes.ts';
import { enableWrites, startIntentService } from '../intentHarness.ts';

describe('a guest that the aggregator has just created', () => {
  it('is found before the next scheduled poll', async () => {
    const service = await startIntentService({ pollIntervalMs: 60_000 });
    try {
      await enableWrites(service, ['lab']);
      const search = async () =>
        (await service.request('mira', 'GET', `${queryRoutes.guestStates.path}?q=7000`)).text;
      assert.doesNotMatch(await search(), /"vmid":7000/);
      await service.request('mira', 'POST', '/intent/apply?cluster=lab', {
        run_uuid: 'new',
        diffs: [{ op: 'create', kind: 'qemu', payload: { vmid: 7000, node: 'pve2', name: 'new' } }],
      });
      assert.match(await search(), /"vmid":7000/);
    } finally {
      await service.stop();
    }
  });
});
