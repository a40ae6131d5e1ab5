import type { IntentClient } from '../../client/intentClient.ts';
import type { ProtectionLevel } from '../../contract/intent/protection.ts';
import { strictestProtection } from '../../contract/intent/protection.ts';
import type { FlowContext } from './flowContext.ts';

/**
 * Returns the stricter of the user's and the server's protection level for a cluster, or `null` if neither has one. A
 * cluster whose level cannot be read counts as protected.
 */
export async function readProtection(
  context: FlowContext,
  clusterId: string,
): Promise<ProtectionLevel | null> {
  const entry = context.model.clusterEntry(clusterId);
  const intent = context.server(entry?.connection.id ?? '')?.intent;
  return strictestProtection(
    context.host.settings.protection(clusterId),
    await readServerProtection(intent, entry?.record.key),
  );
}

/** Returns the level that the server stores for a cluster, or `protected` if it cannot be read. */
export async function readServerProtection(
  intent: IntentClient | undefined,
  key: string | undefined,
): Promise<ProtectionLevel | null> {
  const settings = await intent?.settings().catch(() => undefined);
  const stored = settings?.endpoints.find(({ cluster }) => cluster === key);
  return stored === undefined ? 'protected' : stored.protection;
}
