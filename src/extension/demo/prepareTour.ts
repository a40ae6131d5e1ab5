import { systemClock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import { createHttpTransport } from '../../client/httpTransport.ts';
import { createIntentClient } from '../../client/intentClient.ts';
import { enableWritesPhrase } from '../../contract/intent/settings.ts';
import { tourCluster } from '../../ui/demo/demoSetup.ts';
import { demoTourMessages } from '../../ui/demo/demoTourMessages.ts';
import type { EmbeddedAggregator } from '../aggregatorHost.ts';

/** Enables write access to the tour's cluster, and requests a deletion as the second user, for the first to review. */
export async function prepareTour({ url, identities }: EmbeddedAggregator, logger: Logger): Promise<void> {
  const transport = createHttpTransport({
    baseUrl: url,
    apiKey: async () => (identities[1] ?? identities[0]).apiKey,
    tls: { verify: true, fingerprint: null, caFile: null },
    clock: systemClock,
    logger,
  });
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
