import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { isStoreMissing } from '../../src/aggregator/store/missingStore.ts';
import { openStore } from '../../src/aggregator/store/openStore.ts';
import type { ResolvedStore } from '../../src/aggregator/store/store.ts';
import { StoreHealth } from '../../src/aggregator/store/storeHealth.ts';
import { storeMessages } from '../../src/aggregator/store/storeMessages.ts';
import { nullLogger } from '../../src/base/logger.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { describeOnEngines } from './support/engines.ts';
import { startWriteServer } from './support/writeServer.ts';

describeOnEngines('a missing store', (stores) => {
  const warningsOf = async (location: ResolvedStore): Promise<string[]> => {
    const warnings: string[] = [];
    const logger = {
      ...nullLogger,
      warn: (message: string, data?: object) => void warnings.push(`${message} ${JSON.stringify(data)}`),
    };
    await (await openStore(location, { clock: stores.clock, logger, secrets: [] })).close();
    return warnings;
  };

  it('is created with one warning', async () => {
    const location = await stores.next();
    const [warning, ...others] = await warningsOf(location);
    assert.match(warning ?? '', messagePattern(storeMessages.logCreated));
    assert.ok(location.kind === 'postgres' || warning?.includes(location.file));
    assert.deepEqual([others, await warningsOf(location)], [[], []]);
  });

  it('is not created if mustExist is set', async () => {
    const location = await stores.next();
    await assert.rejects(warningsOf({ ...location, mustExist: true }), messagePattern(storeMessages.missing));
    assert.ok(location.kind === 'postgres' || !existsSync(location.file));
    await warningsOf(location);
    assert.deepEqual(await warningsOf({ ...location, mustExist: true }), []);
  });

  it('is created only once for a configuration, unless the user starts anew', async () => {
    const folder = mkdtempSync(path.join(tmpdir(), 'proxbox-marker-'));
    const markerFiles = [path.join(folder, 'readOnly', 'marker'), path.join(folder, 'marker')];
    await warningsOf({ ...(await stores.next()), markerFiles });
    const lost = { ...(await stores.next()), markerFiles };
    await assert.rejects(warningsOf(lost), isStoreMissing);
    const options = { clock: stores.clock, logger: nullLogger, secrets: [] };
    const waiting = await openStore(lost, { ...options, toleratesOutage: true });
    assert.equal(await new StoreHealth(waiting, stores.clock, nullLogger).check(), 'absent');
    await waiting.close();
    await (await openStore(lost, { ...options, startsAnew: true })).close();
    assert.deepEqual(await warningsOf(lost), []);
    rmSync(folder, { recursive: true });
  });

  it('has the bootstrap secret next to it with SQLite', async () => {
    const location = await stores.next();
    const server = await startWriteServer(location, stores.clock, { apiKeys: [] });
    const file = server.opened.writeServices?.bootstrapSecret?.file ?? '';
    assert.ok(existsSync(file));
    if (location.kind === 'sqlite')
      assert.equal(path.dirname(path.dirname(file)), path.dirname(location.file));
    await server.opened.dispose();
    assert.ok(!existsSync(file));
    if (location.kind === 'sqlite') rmSync(path.dirname(location.file), { recursive: true });
  });
});
