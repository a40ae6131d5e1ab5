import { expiryWarningMs } from '../../../domain/alarms/rules/backupAndCertificateAlarms.ts';
import { orNull } from '../../../http/orNull.ts';
import { pbsApi } from '../../../pbs/pbsApi.ts';
import type { PveGet } from '../../../pve/api/reader.ts';
import type { ServerState } from './serverState.ts';

/** Reads when a token and its user expire. Whichever of them cannot be read keeps its previous date. */
export async function readCredentials(
  get: PveGet,
  tokenId: string,
  previous: ServerState['credentials'],
): Promise<ServerState['credentials']> {
  const userId = tokenId.replace(/![^!]*$/, '');
  const users = await orNull(pbsApi.users.readAll(get, { include_tokens: 1 }));
  const user = users?.find(({ userid }) => userid === userId);
  const token = user?.tokens?.find(({ tokenid }) => tokenid === tokenId);
  const expiryOf = (
    id: string,
    row: { readonly expire?: number | undefined } | undefined,
  ): ServerState['credentials'] => {
    if (row === undefined) return previous.filter((known) => known.id === id);
    return row.expire ? [{ id, expiresMs: row.expire * 1000 }] : [];
  };
  return [...expiryOf(tokenId, token), ...expiryOf(userId, user)];
}

/** Returns the credentials that need a warning. */
export function expiringCredentials({ credentials }: ServerState, nowMs: number): ServerState['credentials'] {
  return credentials.filter(({ expiresMs }) => expiresMs - nowMs <= expiryWarningMs);
}
