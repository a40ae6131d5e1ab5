import * as z from 'zod';
import { backupServerListSchema } from '../../contract/config/backupServerConfig.ts';
import { channelSchema } from '../../contract/config/notificationConfig.ts';

/** The secret of a connection: an aggregator's API key, one Proxmox token per cluster, the NetBox token, channels or backup servers. */
const connectionSecretSchema = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('aggregator'), apiKey: z.string().min(1) }),
  z.strictObject({ kind: z.literal('netbox'), token: z.string().min(1) }),
  z.strictObject({ kind: z.literal('proxmox'), tokens: z.record(z.string(), z.string().min(1)) }),
  z.strictObject({
    kind: z.literal('channels'),
    channels: z.array(z.strictObject({ config: channelSchema, secrets: z.record(z.string(), z.string()) })),
  }),
  z.strictObject({ kind: z.literal('backupServers'), servers: backupServerListSchema }),
]);
export type ConnectionSecret = z.input<typeof connectionSecretSchema>;

/** Parses a stored secret. Returns `null` if this version does not support its format. */
export function parseConnectionSecret(text: string): ConnectionSecret | null {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    return null;
  }
  const parsed = connectionSecretSchema.safeParse(value);
  return parsed.success ? parsed.data : null;
}
