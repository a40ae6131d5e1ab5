import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { connectionStoreFile } from '../../../src/extension/storage/connectionStores.ts';
import { LostStores } from '../../../src/extension/storage/lostStores.ts';

const lab = { id: 'lab', name: 'Lab' };

describe('the loss of the store of a direct connection', () => {
  let root: string;
  let folder: string;
  let state: Map<string, unknown>;
  const createStore = (): void => {
    mkdirSync(folder, { recursive: true });
    writeFileSync(connectionStoreFile(folder, lab.id), 'journal');
  };
  const openWindow = (storeFolder = folder) => {
    const events = new EventEmitter();
    const reported: string[] = [];
    const stores = new LostStores({
      state: {
        get: (key: string) => state.get(key),
        update: async (key, value) => void state.set(key, value),
      },
      folder: storeFolder,
      async report(name) {
        reported.push(name);
        await once(events, 'startAnew');
        return true;
      },
      onDidStartAnew: (id) => events.emit('restart', id),
    });
    const startAnew = async (): Promise<string> => {
      events.emit('startAnew');
      return (await once(events, 'restart'))[0];
    };
    return { stores, reported, startAnew };
  };
  const loseStore = async (): Promise<void> => {
    createStore();
    await openWindow().stores.record(lab.id);
    rmSync(folder, { recursive: true });
  };
  beforeEach(() => {
    root = mkdtempSync(path.join(tmpdir(), 'proxbox-stores-'));
    folder = path.join(root, 'stores');
    state = new Map();
  });
  afterEach(() => rmSync(root, { recursive: true }));

  it('is reported once, and lasts until the user starts anew', async () => {
    await loseStore();
    const { stores, reported, startAnew } = openWindow();
    assert.deepEqual([stores.checkLost(lab), stores.checkLost(lab), reported], [true, true, ['Lab']]);
    assert.equal(await startAnew(), lab.id);
    assert.equal(openWindow().stores.checkLost(lab), false);
  });

  it('keeps a store that was put back before the user answered', async () => {
    await loseStore();
    const { stores, startAnew } = openWindow();
    stores.checkLost(lab);
    createStore();
    await startAnew();
    assert.equal(readFileSync(connectionStoreFile(folder, lab.id), 'utf8'), 'journal');
  });

  it('is not assumed after a first start that failed, or while the store exists', async () => {
    const { stores } = openWindow();
    await stores.record(lab.id);
    assert.equal(stores.checkLost(lab), false);
    createStore();
    await stores.record(lab.id);
    assert.equal(stores.checkLost(lab), false);
  });

  it('is not assumed for another folder, another connection, or one that was removed', async () => {
    await loseStore();
    assert.equal(openWindow(path.join(root, 'remote')).stores.checkLost(lab), false);
    const { stores } = openWindow();
    assert.equal(stores.checkLost({ id: 'prod', name: 'Prod' }), false);
    await stores.forget(lab.id);
    assert.equal(stores.checkLost(lab), false);
  });
});
