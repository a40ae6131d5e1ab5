import * as z from 'zod';
import type { Remains, Source } from './physicalTruth.ts';

/** Compares the product's answer for one guest with what is really left of it. */

const text = z.string().nullish();

/** The reply of What If. The product's own schema is lenient, and would hide a malformed row. */
export const predictionSchema = z.object({
  serverTimeMs: z.number(),
  isComplete: z.boolean(),
  guests: z.array(
    z.object({
      vmid: z.number(),
      outcome: z.enum([
        'lost',
        'needsKey',
        'unknown',
        'unprotected',
        'partlyRestorable',
        'restorable',
        'protected',
      ]),
      source: z.object({ storage: text, node: text, server: text, datastore: text }).nullish(),
      replica: z.object({ node: z.string() }).nullish(),
      lostMs: z.number().nullish(),
      lostDisks: z.array(z.object({ key: z.string(), sizeBytes: z.number().nullish() })).nullish(),
      notes: z.array(z.string()).optional(),
    }),
  ),
});

/** The row of one guest. `undefined` if it is not listed, which means that it is not affected. */
export type Answer = z.infer<typeof predictionSchema>['guests'][number] | undefined;

/** `overstated` names an older source than necessary, which errs on the safe side. */
export type Verdict = 'right' | 'unknown' | 'overstated' | 'falseOk' | 'falseLost' | 'understated';

/** The product knows the time of a real loss only from its last poll. */
const toleranceMs = 60_000;

/** Judges an answer about a loss at `nowMs`. */
export function judgeAnswer(answer: Answer, remains: Remains, nowMs: number): Verdict {
  if (answer?.outcome === 'unknown') return 'unknown';
  if (remains.lostDisks.length === 0) return judgeIntactGuest(answer, remains);
  if (answer === undefined || answer.outcome === 'protected' || answer.outcome === 'unprotected')
    return 'falseOk';
  // No backup of these sites is encrypted.
  if (answer.outcome === 'needsKey') return 'falseLost';
  const best = bestSource(remains);
  const bestCount = best === undefined ? 0 : countHeld(best, remains);
  if (answer.outcome === 'lost') return bestCount > 0 ? 'falseLost' : 'right';

  const admitted = answer.outcome === 'restorable' ? [] : (answer.lostDisks ?? []);
  const promised = remains.lostDisks.filter(({ key }) => !admitted.some((disk) => disk.key === key));
  const named = namedSources(answer, remains);
  if (named.length === 0 && (promised.length > 0 || !remains.hasIntactDisk)) return 'falseOk';
  const isTooSmall = remains.lostDisks.some(({ key, sizeBytes }) =>
    admitted.some((disk) => disk.key === key && (disk.sizeBytes ?? sizeBytes) < sizeBytes),
  );
  if (isTooSmall) return 'understated';
  const claimedTimeMs = nowMs - (answer.lostMs ?? 0);
  if (promised.length > 0) {
    const sufficient = named.filter(({ disks }) => promised.every(({ key }) => disks.includes(key)));
    if (sufficient.length === 0) return answer.outcome === 'restorable' ? 'falseOk' : 'understated';
    if (sufficient.every(({ timeMs }) => timeMs < claimedTimeMs - toleranceMs)) return 'understated';
  }
  if (admitted.length > remains.lostDisks.length - bestCount) return 'falseLost';
  if (answer.outcome === 'partlyRestorable' && admitted.length === 0) return 'falseLost';
  const hasNewer = best !== undefined && best.timeMs > claimedTimeMs + toleranceMs;
  return hasNewer && bestCount > 0 && bestCount === promised.length ? 'overstated' : 'right';
}

/** Returns the newest of the sources that hold the most lost disks, without those that need salvage. */
export function bestSource(remains: Remains): Source | undefined {
  return remains.sources
    .filter(({ needsSalvage }) => !needsSalvage)
    .sort((a, b) => countHeld(b, remains) - countHeld(a, remains) || b.timeMs - a.timeMs)[0];
}

/** Returns the name of the place that an answer restores from, as in {@link Source.names}. */
export function sourceName({ source, replica }: NonNullable<Answer>): string {
  if (source == null) return replica == null ? 'nothing' : `replica@${replica.node}`;
  if (source.storage == null) return `${source.server}:${source.datastore}`;
  return source.node == null ? source.storage : `${source.storage}@${source.node}`;
}

function judgeIntactGuest(answer: Answer, remains: Remains): Verdict {
  const backups = remains.sources.filter(({ isReplica }) => !isReplica);
  if (answer === undefined) return remains.hadBackup && backups.length === 0 ? 'falseOk' : 'right';
  if (answer.outcome === 'protected') return namedSources(answer, remains).length > 0 ? 'right' : 'falseOk';
  const hasBackup = backups.some(({ needsSalvage }) => !needsSalvage);
  return answer.outcome === 'unprotected' && !hasBackup ? 'right' : 'falseLost';
}

function namedSources(answer: NonNullable<Answer>, { sources }: Remains): Source[] {
  return sources.filter(({ names }) => names.includes(sourceName(answer)));
}

function countHeld({ disks }: Source, { lostDisks }: Remains): number {
  return lostDisks.filter(({ key }) => disks.includes(key)).length;
}
