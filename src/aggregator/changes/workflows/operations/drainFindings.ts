import type { DrainStep } from '../../../../contract/operate/drain.ts';
import type { Finding } from '../../../../contract/operate/finding.ts';
import { explain, toGuestSubject } from '../../../../contract/operate/findingCatalog.ts';
import { effectMessages as messages } from '../../checks/findings/findingMessages.ts';

/** Returns what a drain does to each running guest. */
export function drainFindings(steps: readonly DrainStep[]): Finding[] {
  if (steps.length === 0) return [messages.nothingRuns.finding()];
  return steps.map((step) => {
    const finding = { ...formatOf(step).finding(), subject: toGuestSubject(step) };
    return step.reason === null ? finding : explain(finding, step.reason);
  });
}

function formatOf({ action, kind }: DrainStep) {
  if (action === 'shutdown') return messages.shutsDown;
  if (action === 'migrating') return messages.isMigrating;
  if (action !== 'migrate' && action !== 'maintenance') return messages.staysUndecided;
  if (kind === 'lxc') return messages.restartsToMove;
  return action === 'migrate' ? messages.movesLive : messages.movedByHa;
}
