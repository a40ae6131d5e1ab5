import assert from 'node:assert/strict';
import { preflightMessages } from '../../../../src/aggregator/changes/checks/feasibility/preflightMessages.ts';
import { enableWritesPhrase } from '../../../../src/contract/intent/settings.ts';
import { operationRoutes } from '../../../../src/contract/operate/operationRoutes.ts';
import { perform } from '../../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../../support/alarmLifecycle/site.ts';
import { fill, operate, setNode, wait } from '../../../support/alarmLifecycle/steps.ts';

describe('a site with LVM-thin', () => {
  let site: Site;
  beforeEach(async () => {
    site = new Site({ storage: 'local-lvm' });
    await site.start();
  });
  afterEach(() => site.dispose());

  it('warns before a start on a pool whose data or metadata is full', async () => {
    await perform(site, operate(102, 'status/stop'));
    await site.request('PATCH', '/intent/settings', {
      netbox_to_proxmox_enabled: true,
      netbox_to_proxmox_typed_confirmation: enableWritesPhrase,
      endpoints: [{ cluster: 'sim', allow_writes: true }],
    });
    const warning = preflightMessages.thinPoolFull({ key: 'scsi0', storage: 'local-lvm', node: 'sim-n03' });
    for (const [dataRatio, metadataRatio, isFull] of [
      [0.95, 0.95, false],
      [1, 0.5, true],
      [0.5, 1, true],
    ] as const) {
      await perform(site, [
        fill('local-lvm', dataRatio),
        setNode(2, { diskFaults: { metadataRatio } }),
        () => site.refresh(),
        wait(40_000),
      ]);
      const { results } = await site.request<{ results: { notes?: string[] }[] }>(
        'POST',
        operationRoutes.check.path,
        { cluster: 'sim', steps: [{ verb: 'start', vmid: 102 }] },
      );
      assert.deepEqual(results[0]?.notes ?? [], isFull ? [warning] : []);
    }
  });
});
