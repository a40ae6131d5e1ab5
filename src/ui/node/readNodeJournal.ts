import { toFleetError } from '../../client/clientError.ts';
import type { FleetConnection } from '../../client/connection.ts';
import { routes } from '../../contract/fleet/routes.ts';
import { type NodeJournal, nodeJournalSchema } from '../../contract/model/nodeJournal.ts';

/** Reads a node's journal at a moment, or its end. A server before 0.8.0 has only the end. */
export async function readNodeJournal(
  connection: Pick<FleetConnection, 'read'>,
  params: { readonly cluster: string; readonly node: string },
  atMs: number | null,
  count: number,
): Promise<NodeJournal> {
  const lines = String(count);
  try {
    const query = { lines, ...(atMs !== null && { at: String(Math.max(1, Math.floor(atMs))) }) };
    return await connection.read(routes.nodeJournal, { params, query });
  } catch (error) {
    if (atMs !== null || toFleetError(error).code !== 'unsupported') throw error;
    const { log, ...detail } = await connection.read(routes.nodeDetail, {
      params,
      query: { parts: 'log', lines },
    });
    return {
      ...nodeJournalSchema.parse(detail),
      before: log?.data?.map((text) => ({ atMs: null, text })) ?? [],
      error: log?.error ?? null,
      missingPrivilege: log?.missingPrivilege ?? null,
    };
  }
}
