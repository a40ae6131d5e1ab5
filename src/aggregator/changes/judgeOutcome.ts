import type { Outcome } from '../../contract/intent/outcome.ts';

/**
 * What is there of what was wanted, as Proxmox shows it now. `waiting`: all of it, some only after the next start. `unclear`: it
 * cannot be read, or may be somebody else's.
 */
export type Seen = 'all' | 'waiting' | 'part' | 'none' | 'unclear';

/** What Proxmox said of the work. `nothing`: its answer was lost, and it has no task for it. */
export type Said = 'well' | 'warnings' | 'error' | 'nothing';

/** Decides what is true after anything that changes Proxmox. Nothing else makes an outcome. */
export function judgeOutcome(seen: Seen, said: Said): Outcome {
  switch (seen) {
    case 'all':
      return said === 'warnings' || said === 'error' ? 'done_with_warnings' : 'done';
    case 'waiting':
      return 'waits_for_restart';
    case 'part':
      return 'partly_done';
    case 'none':
      // What Proxmox calls done and does not show may still come, or was undone by somebody.
      return said === 'error' || said === 'nothing' ? 'refused' : 'unknown';
    case 'unclear':
      return 'unknown';
  }
}

/** How a change ended: its outcome, and what the published statuses make of it. */
export interface ChangeEnd {
  /** `null` if the step was skipped. */
  readonly outcome: Outcome | null;
  readonly status: 'succeeded' | 'failed' | 'outcome_unknown' | 'skipped' | 'cancelled';
  readonly reason: string | null;
  readonly message: string;
}

const published: Readonly<Record<Outcome, Pick<ChangeEnd, 'status' | 'reason'>>> = {
  done: { status: 'succeeded', reason: null },
  done_with_warnings: { status: 'succeeded', reason: 'task_warnings' },
  waits_for_restart: { status: 'succeeded', reason: 'waits_for_restart' },
  refused: { status: 'failed', reason: 'proxmox_error' },
  partly_done: { status: 'failed', reason: 'partly_done' },
  unknown: { status: 'outcome_unknown', reason: 'outcome_unknown' },
};

/** The end of a change. @param reason where it is another than that of the outcome */
export function endWith(
  seen: Seen,
  said: Said,
  message: string,
  reason: string | null | undefined = undefined,
): ChangeEnd {
  const outcome = judgeOutcome(seen, said);
  const { status, reason: usual } = published[outcome];
  return { outcome, status, reason: reason === undefined ? usual : reason, message };
}
