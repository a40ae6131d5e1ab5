import type { Ceph, CephPrediction } from '../../contract/model/ceph.ts';
import { cephMessages } from './cephMessages.ts';

/** Whether I/O continues. `why` explains any other result. With `continues`, it is a caveat or `null`. */
export interface IoVerdict {
  readonly io: CephPrediction['io'];
  readonly why: string | null;
}

export const continues: IoVerdict = { io: 'continues', why: null };

export function blocks(why: string): IoVerdict {
  return { io: 'blocks', why };
}

export function unknown(why: string): IoVerdict {
  return { io: 'unknown', why };
}

/** Returns an unknown verdict for a missing part, with the error of its request if that has failed. */
export function missing({ gaps }: Ceph, part: Ceph['gaps'][number]['part'], why: string): IoVerdict {
  const gap = gaps.find((candidate) => candidate.part === part);
  return unknown(gap === undefined ? why : `${why} ${cephMessages.requestFailed(gap)}`);
}

const ranks: Readonly<Record<IoVerdict['io'], number>> = { continues: 0, unknown: 1, unsafe: 2, blocks: 3 };

/** Returns the first of the most severe verdicts. */
export function worstVerdict(verdicts: readonly IoVerdict[]): IoVerdict {
  return verdicts.reduce((worst, next) => (ranks[next.io] > ranks[worst.io] ? next : worst), continues);
}

/** Returns why the Ceph status is not current, or `null` if it is. */
export function explainMissingStatus({ state, error, status }: Ceph): string | null {
  if (state === 'read' && status !== null) return null;
  if (state === 'forbidden') return cephMessages.forbidden();
  if (error === null) return cephMessages.notLoaded();
  return state === 'absent' ? cephMessages.absent({ error }) : cephMessages.failed({ error });
}
