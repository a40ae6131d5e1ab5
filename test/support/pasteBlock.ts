import assert from 'node:assert/strict';
import type { AccessLevel } from '../../src/contract/config/accessLevels.ts';
import { dedicatedTokenId, setupBlock } from '../../src/contract/config/pveumCommands.ts';
import type { Simulator } from '../../src/simulator/simulator.ts';
import { Pveum } from './pveum.ts';

const secret = '0f1e2d3c-4b5a-4978-8695-a4b3c2d1e0f0';

/**
 * Gives a simulated cluster the token that printed `pveum` commands describe, and returns it.
 *
 * @param commands all blocks that were pasted for this token so far.
 */
export async function pasteBlock(
  { admin, clusters }: Simulator,
  cluster: string,
  commands: string,
): Promise<string> {
  const id = /--tokens '([^']+)'/.exec(commands)?.[1] ?? assert.fail(commands);
  const { version } = clusters.find(({ name }) => name === cluster) ?? assert.fail(cluster);
  const permissions = new Pveum().paste(commands, version).permissionsOf(id);
  const reply = await fetch(`${admin.url}/clusters/${cluster}/tokens`, {
    method: 'POST',
    headers: { authorization: `Bearer ${admin.token}` },
    body: JSON.stringify({ action: 'set', id, secret, permissions }),
  });
  assert.ok(reply.ok, await reply.text());
  return `${id}=${secret}`;
}

/** Returns the block that the setup prints for a level. */
export function blockFor(level: AccessLevel, readsLogs = false): string {
  return setupBlock({ level, readsLogs, tokenId: dedicatedTokenId('aggregator', '0a1b2c') });
}
