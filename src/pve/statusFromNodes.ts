import { pveApi } from './api/pveApi.ts';
import type { PveGet } from './api/reader.ts';

/**
 * Returns the node rows of `/cluster/status` for a token without Sys.Audit, from the node list that every token may
 * read. They say nothing about quorum. Rejects with `HttpFailure`.
 */
export async function readStatusFromNodes(get: PveGet): Promise<unknown> {
  const nodes = await pveApi.nodes.readAll(get);
  return nodes.map(({ node, status }) => ({
    type: 'node',
    name: node,
    online: status === 'online' || status === 'offline' ? Number(status === 'online') : undefined,
  }));
}
