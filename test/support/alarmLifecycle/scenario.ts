import type { ReaderName } from '../degradedResponses/degrader.ts';
import type { Site } from './site.ts';
import type { SiteOptions } from './siteOptions.ts';

/** Something that happens at a site. A list happens in order. */
export type Step = ((site: Site) => unknown) | readonly Step[];

/** A sentence that says why a check does not apply. */
export type Reason = `${string}.`;

/** `unknown`: the problem is not listed, but the product does not claim that it has ended. */
export type Visibility = 'raised' | 'unknown' | 'absent';

/** Reads whether the product reports a problem. It is created while the site is still healthy. */
export type Probe = (site: Site, kind: string) => Promise<() => Promise<Visibility>>;

/** What an operator adds to the operation that a problem offers. */
export interface RemedyTrial {
  /** Replaces a fault that already includes the remedy. */
  readonly fault?: Step;
  /** Removes the cause first, as the problem's next step says. */
  readonly before?: Step;
  /** The guest or the HA rule, if the remedy names none. */
  readonly subject?: { readonly vmid: number } | { readonly name: string };
  /** What the operator changes in the guest's form. */
  readonly edit?: object;
  /** The options that the operator chooses. */
  readonly options?: Readonly<Record<string, unknown>>;
  /** What remains to be done outside Proxbox. */
  readonly after?: Step;
  /** How often the operator runs what the problem offers next. Default: once. */
  readonly times?: number;
}

/** The life of one kind of alarm. `checkScenario.ts` runs it. */
export interface Scenario {
  readonly site?: SiteOptions;
  /** Runs before the aggregator starts. */
  readonly prepare?: Step;
  /** The nearest case that must not raise it. The fault follows it on the same site. */
  readonly harmless: Step;
  readonly fault: Step;
  /** The responses that show the fault. Each is degraded, and also fails across a restart. */
  readonly evidence: readonly [ReaderName, ...ReaderName[]] | Reason;
  /** Renames or moves its object, which must send nothing. The recovery follows it. */
  readonly move: Step | Reason;
  /** The ways in which the fault gets worse, by title. They happen in order. */
  readonly worse: Readonly<Record<string, Step>> | Reason;
  readonly recovery: Step;
  /** Deliberately removes the object, or the check. */
  readonly removal: Step | Reason;
  /** How `checkRemedy.ts` applies the operation that the problem offers. By default, the operation alone must end it. */
  readonly remedy?: RemedyTrial;
  /** Set if channels get no message about it. */
  readonly silent?: Reason;
  /** Set if it ends by itself. A check starts at most this long after it was raised, and otherwise stages it again. */
  readonly restageAfterMs?: number;
  /** Whether the fault makes the aggregator log errors. */
  readonly logsErrors?: boolean;
  /** Default: the aggregator's alarms. */
  readonly probe?: Probe;
}

/** A scenario for each kind in a table of kinds. */
export type ScenariosOf<Kinds> = Readonly<Record<keyof Kinds, Scenario>>;

/** Runs a step. */
export async function perform(site: Site, step: Step): Promise<void> {
  if (typeof step === 'function') await step(site);
  else for (const part of step) await perform(site, part);
}
