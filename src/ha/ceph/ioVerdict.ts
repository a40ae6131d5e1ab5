import type { Ceph, CephPrediction } from '../../contract/model/storage/ceph.ts';
import { cephMessages } from './cephMessages.ts';

/** The result of predicting whether I/O on a Ceph storage continues, and helpers to build it. */

/**
 * Whether I/O continues. `reason` explains a result other than `continues`. For `continues`, it is an optional caveat.
 */
export interface IoVerdict {
  readonly io: CephPrediction['io'];
  readonly reason: string | null;
  /** For `unsafe`: the chance that I/O blocks, if that depends on where the placement groups are stored. */
  readonly blockChance?: number | undefined;
}

export const ioContinues: IoVerdict = { io: 'continues', reason: null };

export function blockingVerdict(reason: string): IoVerdict {
  return { io: 'blocks', reason };
}

/** I/O is treated as certain to block if the probability that no placement group is affected is below this. */
const negligibleChance = 0.001;

/**
 * Returns the verdict for a pool that blocks if any of its placement groups is affected.
 *
 * @param chance the chance that one group is affected.
 * @param certainBlockReason the reason if the block is certain.
 */
export function verdictForBlockChance(
  chance: number,
  pgCount: number,
  pool: string,
  certainBlockReason: string,
): IoVerdict {
  const chanceOfNone = (1 - chance) ** pgCount;
  if (chanceOfNone < negligibleChance) return blockingVerdict(certainBlockReason);
  const blockChance = Math.round((1 - chanceOfNone) * 1_000) / 1_000;
  const format = isLikely(blockChance) ? cephMessages.probablyBlocks : cephMessages.mayBlock;
  return { io: 'unsafe', reason: format({ pool }), blockChance };
}

function isLikely(chance: number | undefined): boolean {
  return (chance ?? 0) >= 0.5;
}

/** Returns the distinct reasons of the storages with one of these results. */
export function reasonsFor(ceph: CephPrediction | null, ...results: IoVerdict['io'][]): string[] {
  return [
    ...new Set(ceph?.storages.flatMap(({ io, reason }) => (results.includes(io) ? (reason ?? []) : []))),
  ];
}

/** Whether I/O will block or will probably block. */
export function isBlockExpected({ io, blockChance }: IoVerdict): boolean {
  return io === 'blocks' || isLikely(blockChance);
}

/** Returns the distinct reasons of the storages whose I/O will block or will probably block, the certain ones first. */
export function expectedBlockReasons(ceph: CephPrediction | null): string[] {
  const expected = ceph && { ...ceph, storages: ceph.storages.filter(isBlockExpected) };
  return [...reasonsFor(expected, 'blocks'), ...reasonsFor(expected, 'unsafe')];
}

export function unknownVerdict(reason: string): IoVerdict {
  return { io: 'unknown', reason };
}

/** Returns an `unknown` verdict for Ceph data that is missing. Appends the error if its request failed. */
export function missingDataVerdict(
  { readErrors }: Ceph,
  part: Ceph['readErrors'][number]['part'],
  reason: string,
): IoVerdict {
  const readError = readErrors.find((candidate) => candidate.part === part);
  return unknownVerdict(
    readError === undefined ? reason : `${reason} ${cephMessages.requestFailed(readError)}`,
  );
}

const ranks: Readonly<Record<IoVerdict['io'], number>> = { continues: 0, unknown: 1, unsafe: 2, blocks: 3 };

/** Returns the first of the most severe verdicts. */
export function worstVerdict(verdicts: readonly IoVerdict[]): IoVerdict {
  const rankOf = ({ io, blockChance = 0 }: IoVerdict): number => ranks[io] + blockChance;
  return verdicts.reduce((worst, next) => (rankOf(next) > rankOf(worst) ? next : worst), ioContinues);
}

/** Returns why the Ceph status is not current, or `null` if it is. */
export function explainMissingStatus({ state, error, status }: Ceph): string | null {
  if (state === 'read' && status !== null) return null;
  if (state === 'forbidden') return cephMessages.forbidden();
  if (error === null) return cephMessages.notLoaded();
  return state === 'notInstalled' ? cephMessages.notInstalled({ error }) : cephMessages.failed({ error });
}
