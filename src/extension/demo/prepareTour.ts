import type { Logger } from '../../base/logger.ts';
import { createIntentClient } from '../../client/intentClient.ts';
import { enableWritesPhrase } from '../../contract/intent/settings.ts';
import { tourCluster } from '../../ui/demo/demoSetup.ts';
import { demoTourMessages } from '../../ui/demo/demoTourMessages.ts';
import { connectEmbedded, type EmbeddedAggregator } from '../aggregatorHost.ts';

/** Enables write access to the tour's cluster, and requests a deletion as the second user, for the first to review. */
export async function prepareTour(aggregator: EmbeddedAggregator, logger: Logger): Promise<void> {
  const { identities } = aggregator;
  const transport = connectEmbedded(aggregator, () => (identities[1] ?? identities[0]).apiKey, logger);
  const client = createIntentClient(async () => transport);
  try {
    await client.changeSettings({
      netbox_to_proxmox_enabled: true,
      netbox_to_proxmox_typed_confirmation: enableWritesPhrase,
      endpoints: [{ cluster: tourCluster, allow_writes: true }],
    });
    await client.requestApproval({
      cluster: tourCluster,
      kind: 'qemu',
      vmid: 150,
      node: 'pve1',
      reason: demoTourMessages.requestReason(),
    });
  } finally {
    transport.dispose();
  }
}
