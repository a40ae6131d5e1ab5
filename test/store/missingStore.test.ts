import assert from 'node:assert/strict';
import { existsSync, rmSync } from 'node:fs';
import path from 'node:path';
import { openStore } from '../../src/aggregator/store/openStore.ts';
import type { ResolvedStore } from '../../src/aggregator/store/store.ts';
import { storeMessages } from '../../src/aggregator/store/storeMessages.ts';
import { nullLogger } from '../../src/base/logger.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { describeOnEngines } from './support/engines.ts';
import { startWriteServer } from './support/writeServer.ts';

describeOnEngines('a missing store', (stores) => {
  const warningsOf = async (place: ResolvedStore): Promise<string[]> => {
    const warnings: string[] = [];
    const logger = {
      ...nullLogger,
      warn: (message: string, data?: object) => void warnings.push(`${message} ${JSON.stringify(data)}`),
    };
    await (await openStore(place, { clock: stores.clock, logger, secrets: [] })).close();
    return warnings;
  };

  it('is created with one warning', async () => {
    const place = await stores.next();
    const [warning, ...others] = await warningsOf(place);
    assert.match(warning ?? '', messagePattern(storeMessages.logCreated));
    assert.ok(place.kind === 'postgres' || warning?.includes(place.file));
    assert.deepEqual([others, await warningsOf(place)], [[], []]);
  });

  it('is not created if mustExist is set', async () => {
    const place = await stores.next();
    await assert.rejects(warningsOf({ ...place, mustExist: true }), messagePattern(storeMessages.missing));
    assert.ok(place.kind === 'postgres' || !existsSync(place.file));
    await warningsOf(place);
    assert.deepEqual(await warningsOf({ ...place, mustExist: true }), []);
  });

  it('has the bootstrap secret next to it with SQLite', async () => {
    const place = await stores.next();
    const server = await startWriteServer(place, stores.clock, { apiKeys: [] });
    const file = server.opened.writeSide?.firstKey?.file ?? '';
    assert.ok(existsSync(file));
    if (place.kind === 'sqlite') assert.equal(path.dirname(path.dirname(file)), path.dirname(place.file));
    await server.opened.dispose();
    assert.ok(!existsSync(file));
    if (place.kind === 'sqlite') rmSync(path.dirname(place.file), { recursive: true });
  });
});
