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
  const settings = await context
    .server(entry?.connection.id ?? '')
    ?.intent.settings()
    .catch(() => undefined);
  const stored = settings?.endpoints.find(({ cluster }) => cluster === entry?.record.key);
  return strictestProtection(
    context.host.settings.protection(clusterId),
    stored === undefined ? 'protected' : stored.protection,
  );
}
