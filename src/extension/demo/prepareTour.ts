import type { ApprovalRequestInput } from '../../contract/intent/approvalRequest.ts';
import { enableWritesPhrase, type IntentSettingsPatch } from '../../contract/intent/settings.ts';
import { tourCluster } from '../../ui/demo/demoSetup.ts';
import { demoTourMessages } from '../../ui/demo/demoTourMessages.ts';
import type { EmbeddedAggregator } from '../aggregatorHost.ts';

const timeoutMs = 30_000;

/** Enables write access to the tour's cluster, and requests a deletion as the second user, for the first to review. */
export async function prepareTour({ url, identities }: EmbeddedAggregator): Promise<void> {
  const { apiKey } = identities[1] ?? identities[0];
  const signal = AbortSignal.timeout(timeoutMs);
  const send = async (method: string, path: string, body: IntentSettingsPatch | ApprovalRequestInput) => {
    const reply = await fetch(new URL(path, url), {
      method,
      headers: { 'x-proxbox-api-key': apiKey, 'content-type': 'application/json' },
      body: JSON.stringify(body),
      signal,
    });
    const text = await reply.text();
    if (!reply.ok) throw new Error(`${method} ${path}: ${text}`);
  };
  await send('PATCH', '/intent/settings', {
    netbox_to_proxmox_enabled: true,
    netbox_to_proxmox_typed_confirmation: enableWritesPhrase,
    endpoints: [{ cluster: tourCluster, allow_writes: true }],
  });
  await send('POST', '/intent/deletion-requests', {
    cluster: tourCluster,
    kind: 'qemu',
    vmid: 150,
    node: 'pve1',
    reason: demoTourMessages.requestReason(),
  });
}
