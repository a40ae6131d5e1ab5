import * as z from 'zod';
import { parsePveRows, pveNumber } from './values.ts';

const userSchema = z.object({
  userid: z.string(),
  expire: pveNumber,
  tokens: z.array(z.unknown()).catch([]),
});
const tokenSchema = z.object({ tokenid: z.string(), expire: pveNumber });

/**
 * Parses `/access/users?full=1` into the expiration of each user and token ID, in epoch milliseconds. 0 means never.
 * Returns `null` if the response is malformed.
 */
export function readExpirations(data: unknown): Map<string, number> | null {
  if (!Array.isArray(data)) return null;
  return new Map(
    parsePveRows(userSchema, data).rows.flatMap(({ userid, expire, tokens }) => [
      [userid, (expire ?? 0) * 1000] as const,
      ...parsePveRows(tokenSchema, tokens).rows.map(
        (token) => [`${userid}!${token.tokenid}`, (token.expire ?? 0) * 1000] as const,
      ),
    ]),
  );
}
