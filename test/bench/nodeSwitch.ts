import { systemClock } from '../../src/base/clock.ts';
import { PveClient } from '../../src/pve/pveClient.ts';
import type { SimulatedCluster } from '../../src/simulator/simulator.ts';
import type { startWebhookReceiver, WebhookBody } from '../support/notifications/webhookReceiver.ts';
import { waitUntil } from '../support/processes.ts';

/**
 * Switches a cluster's third node on or off, and returns the time from Proxmox reporting that until the webhook about
 * it, in milliseconds.
 */
export async function timeNodeSwitch(
  { url, token, fingerprint, nodes }: SimulatedCluster,
  isOn: boolean,
  setPower: (node: string) => unknown,
  receiver: Awaited<ReturnType<typeof startWebhookReceiver>>,
): Promise<number> {
  const node = nodes[2] ?? '';
  const client = new PveClient({
    origin: url,
    trust: fingerprint === null ? { mode: 'verified' } : { mode: 'pinned', fingerprint },
    credential: { kind: 'token', token },
    clock: systemClock,
    timeoutMs: 10_000,
  });
  const isReported = async (): Promise<boolean> => {
    const rows = (await client.get('/cluster/status')) as { name: string; online?: number }[];
    return rows.some(({ name, online }) => name === node && online === 1) === isOn;
  };
  await setPower(node);
  await waitUntil(`the state of ${node}`, isReported, 60_000, 20).finally(() => client.dispose());
  const reportedMs = performance.now();
  const isMatch = ({ status, alarms }: WebhookBody): boolean =>
    (status === 'resolved') === isOn &&
    alarms.some(({ kind, subject }) => kind === 'nodeLost' && subject === node);
  let checked = 0;
  // Each body is parsed once, because those of a large fleet have megabytes.
  const findMessage = () => {
    const unchecked = receiver.requests.slice(checked);
    checked += unchecked.length;
    return unchecked.find(({ text }) => text.includes('nodeLost') && isMatch(JSON.parse(text)));
  };
  return (await waitUntil(`the message about ${node}`, findMessage, 60_000)).atMs - reportedMs;
}
