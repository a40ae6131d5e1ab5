import type { SyncProgress, SyncStep } from '../aggregator/netbox/compareWithNetBox.ts';
import { cliMessages } from './cliMessages.ts';

const stepLabels: Readonly<Record<SyncStep, () => string>> = {
  waiting: cliMessages.progressWaiting,
  clusters: cliMessages.progressClusters,
  guests: cliMessages.progressGuests,
  netbox: cliMessages.progressNetBox,
  writing: cliMessages.progressWriting,
};

/**
 * Prints the progress of a sync. A terminal gets one line that updates in place. Other outputs, such as cron and
 * systemd logs, get one line per step.
 */
export function createProgressPrinter(
  print: (text: string) => void,
  isTerminal: boolean,
): { readonly show: (progress: SyncProgress) => void; readonly end: () => void } {
  let last: SyncStep | null = null;
  return {
    show({ step, done, total }) {
      const label = stepLabels[step]();
      const text = total === null ? label : cliMessages.progressCount({ step: label, done, total });
      if (isTerminal) print(`\r\u001b[K${text}…`);
      else if (step !== last) print(`${label}…\n`);
      last = step;
    },
    end() {
      if (isTerminal && last !== null) print('\r\u001b[K');
    },
  };
}
