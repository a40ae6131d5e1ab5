import { dayMs, hourMs } from '../../../src/base/units.ts';
import { createRandom } from '../../../src/simulator/world/random.ts';
import * as guests from './guestEvents.ts';
import { OwnedSite } from './ownedSite.ts';
import * as sites from './siteEvents.ts';
import { describePlan, planSite, type SitePlan } from './sitePlan.ts';
import type { Story } from './story.ts';
import { Year } from './year.ts';

/** Runs one seeded year of a site whose owner trusts Proxbox. */

type Event = (year: Year) => Promise<void>;

const repeat = (weights: readonly (readonly [number, Event])[]): Event[] =>
  weights.flatMap(([weight, event]) => Array.from({ length: weight }, () => event));

const ordinaryEvents = repeat([
  [5, guests.createGuest],
  [2, guests.renameGuest],
  [3, guests.renumberGuest],
  [1, guests.restoreGuest],
  [3, guests.deleteGuest],
  [1, guests.exportDocument],
  [2, guests.runPipeline],
  [1, sites.createBackupJob],
  [1, sites.setRetention],
  [1, sites.removeImage],
  [1, sites.removeBridge],
  [2, sites.fillStorage],
  [3, sites.tidyUp],
  [2, sites.failNode],
  [2, sites.reinstallHost],
  [1, sites.restartAggregator],
]);

/** These are likelier while guests are lost. */
const rebuildingEvents = repeat([
  [7, guests.createGuest],
  [2, guests.restoreLostGuest],
  [5, sites.createBackupJob],
  [2, sites.setRetention],
  [2, sites.recoverHost],
]);

/** Nothing happens in the last weeks, so that the jobs can do their harm. */
const quietDays = 35;

export interface YearResult {
  readonly story: Story;
  readonly messageCount: number;
}

/** Sets up a site, and lets `play` decide what happens to it. */
export async function withYear(
  seed: number,
  play: (year: Year) => Promise<void>,
  overrides: Partial<SitePlan> = {},
): Promise<YearResult> {
  const random = createRandom(seed);
  const site = new OwnedSite({ ...planSite(random.fork('site'), overrides.release), ...overrides });
  const { story, plan } = site;
  try {
    const year = new Year(site, random.fork('events'));
    // The owner works by day, and the jobs run by night.
    site.clock.sleep(8 * hourMs);
    story.add('event', `Seed ${seed}. ${describePlan(plan)}`);
    if (plan.hasBackupJob) await sites.createBackupJob(year);
    await year.skipDays(3);
    await site.install();
    await play(year);
    for (const error of site.errors) story.add('internalError', JSON.stringify(error));
    return { story, messageCount: site.messageCount };
  } catch (error) {
    throw new Error(`The year could not continue:\n${story.print()}`, { cause: error });
  } finally {
    await site.dispose();
  }
}

export function liveYear(seed: number, overrides: Partial<SitePlan> = {}): Promise<YearResult> {
  return withYear(
    seed,
    async (year) => {
      const { site, random } = year;
      const endMs = site.clock.now() + 365 * dayMs;
      const daysLeft = (): number => Math.round((endMs - site.clock.now()) / dayMs);
      await year.visit();
      await guests.exportDocument(year);
      while (daysLeft() > quietDays) {
        await year.skipDays(Math.min(random.between(7, 56), daysLeft() - quietDays));
        await workForDay(year);
        await year.visit();
      }
      await year.skipDays(daysLeft());
      await year.look();
    },
    overrides,
  );
}

async function workForDay(year: Year): Promise<void> {
  const { site, random, repairs, judge } = year;
  for (const [name, repair] of repairs) {
    if (year.chance(0.4)) continue;
    await year.inProxmox(`The owner repairs ${name}.`, repair);
    repairs.delete(name);
  }
  do {
    const isRebuilding = judge.lost.length > 0 && year.chance(0.7);
    const isClone = !site.plan.omitsClones && year.chance(isRebuilding ? 0.2 : 0.06);
    await (isClone ? guests.cloneGuest : random.pick(isRebuilding ? rebuildingEvents : ordinaryEvents))(year);
    await site.run(60_000);
  } while (year.chance(0.6));
}
