import type { Step } from '../alarmLifecycle/scenario.ts';
import type { Site } from '../alarmLifecycle/site.ts';
import type { SiteOptions } from '../alarmLifecycle/siteOptions.ts';

/** What the product says about a change. */
export interface Answer {
  /** The reason for the refusal; `null` if the change is permitted. */
  readonly code: string | null;
  readonly message?: string | null | undefined;
  /** The texts of the warnings that come with a permission. */
  readonly warnings?: readonly string[] | undefined;
}

/** Asks the product for a change, through its routes. A refused attempt must be repeatable. */
export type Attempt = (site: Site) => Promise<Answer>;

/** One reason for refusing a change. `describeRefusals.ts` runs it. */
export interface RefusalScenario {
  readonly site?: SiteOptions;
  /** Runs before the aggregator starts. */
  readonly prepare?: Step;
  /** Stages the harmless twin, which must be permitted. Writes are already enabled. */
  readonly stage?: Step;
  readonly attempt: Attempt;
  /** Whether a permitted attempt makes the change, so that the twin needs a site of its own. */
  readonly executes?: boolean;
  /** What makes the change unsafe, by title. Each follows `stage` on a new site. */
  readonly hazards: Readonly<Record<string, Step>>;
  /** What resembles a hazard but must be permitted, by title. Each follows `stage` on a new site. */
  readonly harmless?: Readonly<Record<string, Step>>;
  readonly code: string;
  /** Tells apart the rules that share a code. */
  readonly message?: RegExp;
}

/** At least one scenario for each of a guard's rules. */
export type RefusalScenarios<Rules> = Readonly<
  Record<keyof Rules, RefusalScenario | readonly [RefusalScenario, ...RefusalScenario[]]>
>;
