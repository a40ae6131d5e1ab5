import type { IntentRun } from '../../src/contract/intent/run.ts';
import { type FilledOperations, fillOperations, startUnfinishedDrain } from './fillOperations.ts';
import { type FilledStore, fillStore } from './fillStore.ts';
import { startRegisteredServers } from './registeredServers.ts';
import { readStore, type StoreLocation, startWithStore } from './runningStore.ts';

/** The data that later versions must find in a recorded store. Release 0.1.0 had no operations. */
export interface Recording extends FilledStore {
  readonly operations?: FilledOperations;
  /** The state of a drain run when its aggregator was killed. */
  readonly killedDrain?: IntentRun;
  readonly contents: Awaited<ReturnType<typeof readStore>>;
}

/** Fills a new store through the API, and kills its aggregator in the middle of a drain. */
export async function recordStore(location: StoreLocation): Promise<Recording> {
  const registered = await startRegisteredServers();
  const running = await startWithStore(location);
  try {
    const filled = await fillStore(running);
    const operations = await fillOperations(running, filled.keys);
    const killedDrain = await startUnfinishedDrain(running, filled.keys);
    const contents = await readStore(running, filled.keys);
    await running.kill();
    return { ...filled, operations, killedDrain, contents };
  } finally {
    await running.stop();
    await registered.close();
  }
}
