import { isWithin, type Place } from './backupTopology.ts';

const depthOf = (ns: string): number => (ns === '' ? 0 : ns.split('/').length);

/** Returns whether a scheduled prune job of the server covers a namespace; `null` if its jobs are not all known. */
export function isPruned({ server, store, ns }: Place): boolean | null {
  if (server === undefined) return null;
  const { jobs, readAtMs, error, notChecked } = server.state;
  const isCovered = jobs
    .filter(
      (job) =>
        job.type === 'prune' && !job.isDisabled && job.schedule !== null && job.prune?.hasRules !== false,
    )
    .some(
      (job) =>
        job.store === store &&
        isWithin(ns, job.ns) &&
        depthOf(ns) - depthOf(job.ns) <= (job.prune?.maxDepth ?? Number.POSITIVE_INFINITY),
    );
  if (isCovered) return true;
  return readAtMs === null || error !== null || notChecked.length > 0 ? null : false;
}
