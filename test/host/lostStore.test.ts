import assert from 'node:assert/strict';
import { existsSync, rmSync } from 'node:fs';
import path from 'node:path';
import { hostMessages } from '../../src/ui/host/hostMessages.ts';
import { access, eventually, setConnections, withStubbedPrompt } from './support/access.ts';
import { connectSimulator, showSimulator } from './support/simulatorConnection.ts';

describe('a direct connection whose store was deleted', () => {
  it('raises an alarm instead of creating another one, until the user starts anew', async () => {
    const { services, globalStorageUri } = await access();
    const simulated = await connectSimulator('lost');
    const file = path.join(globalStorageUri.fsPath, 'stores', 'lost.db');
    const alarmKinds = () =>
      services.model.connections.flatMap(
        ({ connection }) => connection.store.alarmsOf(null)?.alarms.map(({ kind }) => kind) ?? [],
      );
    const until = (what: string, isTrue: () => boolean) =>
      eventually(what, () => isTrue() || undefined, alarmKinds);
    let isAnswered = false;
    const answer = async (): Promise<string> => {
      await until('the answer', () => isAnswered);
      return hostMessages.startAnew();
    };
    try {
      await showSimulator(simulated);
      await setConnections([]);
      for (const suffix of ['', '-wal', '-shm']) rmSync(`${file}${suffix}`, { force: true });
      await withStubbedPrompt('showWarningMessage', answer, async () => {
        await showSimulator(simulated);
        await until('the alarm', () => alarmKinds().includes('storeFailed'));
        assert.equal(existsSync(file), false);
        isAnswered = true;
        await until('a new store', () => existsSync(file) && !alarmKinds().includes('storeFailed'));
      });
    } finally {
      await services.registry.remove('lost');
      await simulated.simulator.close();
    }
  });
});
