import type { SyncProgress, SyncStep } from '../netbox/compareWithNetBox.ts';

const texts: Readonly<Record<SyncStep, string>> = {
  waiting: 'Waiting for another update',
  clusters: 'Reading clusters',
  guests: 'Reading guests',
  netbox: 'Reading NetBox',
  writing: 'Writing',
};

/**
 * Shows how far a run is: on a terminal in one line that changes, elsewhere one line for each step, which is what logs of cron
 * and systemd are for.
 */
export function showProgress(
  print: (text: string) => void,
  isTerminal: boolean,
): { readonly show: (progress: SyncProgress) => void; readonly end: () => void } {
  let last: SyncStep | null = null;
  return {
    show({ step, done, of }) {
      const count = of === null ? '' : ` ${done} of ${of}`;
      if (isTerminal) print(`\r\u001b[K${texts[step]}${count} …`);
      else if (step !== last) print(`${texts[step]} …\n`);
      last = step;
    },
    end() {
      if (isTerminal && last !== null) print('\r\u001b[K');
    },
  };
}
