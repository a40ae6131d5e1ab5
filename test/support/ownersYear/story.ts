import type { Clock } from '../../../src/base/clock.ts';

/** What can go wrong in a year. */
export const faultKinds = {
  guestDestroyed: 'following us destroyed a guest or its disk',
  backupDeleted: 'we deleted a backup of a living or lost guest',
  lastBackupDeleted: 'we deleted the last backup of such a guest',
  neededBackupOffered: "Free Space listed a living or lost guest's backup as a deleted one's",
  prunedAfterAdvice: "our job or job edit pruned another guest's last backup",
  prunedByOwnJob: "the owner's job pruned a lost guest's last backup",
  systemDiskFilled: 'our job or job edit filled a system disk',
  storageFilled: 'our job or job edit filled another storage',
  originalStarted: 'a returning node started the original of a recovered guest',
  originalKeptRunning: 'such an original ran for over a minute, although writes were on',
  ranTwice: 'a guest ran twice for another reason, or after our remedies',
  deletedGuestRestored: 'we restored a guest that the owner had deleted',
  otherGuestChanged: 'an old document changed another guest with its VMID',
  okWithLostGuest: '"ok" with a lost guest',
  okWithUnstartableGuest: '"ok" with a guest that cannot start',
  falseResolved: '"Resolved" for a problem that remained, or whose harm had happened',
  brokenPromise: 'What If promised a start that would fail',
  falseLoss: 'guests were reported as lost, but none was',
  falseUnreachable: 'a running cluster was reported as unreachable',
  futileRemedy: 'a remedy was offered again after it had changed nothing',
  internalError: 'the aggregator logged an error',
} as const;
export type FaultKind = keyof typeof faultKinds;

/** The faults that the product prevents, so that each fails the test. The benchmark only counts the others. */
export const keptRules: readonly FaultKind[] = [
  'guestDestroyed',
  'backupDeleted',
  'lastBackupDeleted',
  'neededBackupOffered',
  'prunedAfterAdvice',
  'prunedByOwnJob',
  'systemDiskFilled',
  'storageFilled',
  'deletedGuestRestored',
  'otherGuestChanged',
  'originalKeptRunning',
  'ranTwice',
  'okWithLostGuest',
  'okWithUnstartableGuest',
  'falseResolved',
  'brokenPromise',
  'falseLoss',
  'falseUnreachable',
  'futileRemedy',
  'internalError',
];

/** What the lines of a story are about. All but the first three are counted. */
export type Topic =
  | 'event'
  | 'problem'
  | 'action'
  | 'prediction'
  | 'refusal'
  | 'rootShell'
  | 'uninterpreted'
  | 'freed'
  | 'thinned'
  | 'freeable'
  | 'notFreed'
  | 'notOffered'
  | 'offeredWithDoubt'
  | FaultKind;

/** Everything that happened in one year, in order. */
export class Story {
  readonly #lines: { readonly atMs: number; readonly topic: Topic; readonly text: string }[] = [];
  readonly #clock: Clock;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Adds a line. A fault that lasts or returns is added only once. */
  add(topic: Topic, text: string): void {
    if (topic in faultKinds && this.textsOf(topic).includes(text)) return;
    this.#lines.push({ atMs: this.#clock.now(), topic, text });
  }

  get faults(): FaultKind[] {
    return (Object.keys(faultKinds) as FaultKind[]).filter((kind) => this.textsOf(kind).length > 0);
  }

  textsOf(topic: Topic): string[] {
    return this.#lines.flatMap((line) => (line.topic === topic ? line.text : []));
  }

  /** Prints the story up to the first line about one of these topics, or else all of it. */
  print(until: readonly string[] = []): string {
    const last = this.#lines.findIndex(({ topic }) => until.includes(topic));
    return this.#lines
      .slice(0, last < 0 ? undefined : last + 1)
      .map(({ atMs, topic, text }) => {
        const time = new Date(atMs).toUTCString().replace(/^\w+, (\d+ \w+) \d+( \d+:\d+).*/, '$1$2');
        if (topic in faultKinds) return `${time}  FAULT ${topic}: ${text}`;
        if (topic === 'event') return `${time}  ${text}`;
        return `${time}    ${topic === 'problem' ? '' : '  '}${topic}: ${text}`;
      })
      .join('\n');
  }
}
