import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

const intervalBytes = 2 * 1024 ** 2;

/**
 * Returns a function that counts discarded bytes, and frees them with a minor garbage collection. Buffers are outside
 * V8's heap, so a transfer would otherwise accumulate about 100 MiB of them between two collections.
 */
export function createBufferCollector(): (discardedBytes: number) => void {
  let collect: NodeJS.GCFunction | undefined;
  let totalBytes = 0;
  return (discardedBytes) => {
    totalBytes += discardedBytes;
    if (totalBytes < intervalBytes) return;
    totalBytes = 0;
    if (collect === undefined) {
      setFlagsFromString('--expose-gc');
      collect = runInNewContext('globalThis.gc ?? (() => {})') as NodeJS.GCFunction;
    }
    collect({ type: 'minor' });
  };
}
