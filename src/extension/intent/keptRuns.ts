import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import * as z from 'zod';
import type { RunPlace } from '../../ui/plans/intentSession.ts';
import type { Services } from '../services.ts';
import type { OpenIntent } from './openIntent.ts';

/** Runs of so many documents are remembered; the oldest go first. */
const mostRuns = 50;

const keptSchema = z.record(
  z.string(),
  z.object({ connectionId: z.string(), runUuid: z.string(), isGoing: z.boolean().default(false) }),
);

/** `isGoing`: no window has seen its end. */
type KeptRun = RunPlace & { readonly isGoing: boolean };
type Runs = Readonly<Record<string, KeptRun>>;

/**
 * Remembers which run belongs to a document, so that a reload finds it again. In a file of its own, written at once: the
 * editor in a browser writes what an extension has it remember seconds later, and a reload before that loses it.
 */
export class KeptRuns {
  readonly #services: Pick<Services, 'runsFile' | 'registry' | 'logger'>;
  /** Run of each document as noted last, so that a change of a session costs no file. */
  readonly #noted = new Map<string, KeptRun | null>();

  constructor(services: Pick<Services, 'runsFile' | 'registry' | 'logger'>) {
    this.#services = services;
  }

  /** Has a document that was just opened take up its run again. Resolves with whether it did and nobody has seen that one end. */
  async bringBack({ uri, session }: OpenIntent): Promise<boolean> {
    const kept = this.#read()[uri.toString()];
    if (kept === undefined) return false;
    this.#noted.set(uri.toString(), kept);
    const { registry, logger } = this.#services;
    const { isGoing, ...place } = kept;
    try {
      await registry.ready;
      await session.resume(place);
    } catch (error) {
      logger.warn('a run of before could not be taken up', { error });
    }
    return isGoing && session.runPlace?.runUuid === place.runUuid;
  }

  /** Notes the run of a document, or that another plan took its place. */
  note({ uri, session }: OpenIntent): void {
    const about = uri.toString();
    const { runPlace, plan, follower } = session;
    const noted = this.#noted.get(about);
    const run =
      runPlace === null
        ? null
        : { ...runPlace, isGoing: follower?.uuid !== runPlace.runUuid || !follower.isOver };
    // One that was seen to end does not go again while it is being read anew.
    const isSame = noted?.runUuid === run?.runUuid && (noted?.isGoing !== true || run?.isGoing === true);
    if (isSame || (run === null && plan === null)) return;
    this.#keep(about, run);
  }

  /** Forgets the run of an address, which a new document is about to get. */
  forget(about: string): void {
    if (this.#read()[about] !== undefined) this.#keep(about, null);
  }

  #keep(about: string, run: KeptRun | null): void {
    this.#noted.set(about, run);
    // Other windows note theirs in the same file.
    const others = Object.entries(this.#read()).filter(([key]) => key !== about);
    const own = run === null ? [] : [[about, run] as const];
    this.#write(Object.fromEntries([...others, ...own].slice(-mostRuns)));
  }

  #read(): Runs {
    try {
      return keptSchema.parse(JSON.parse(readFileSync(this.#services.runsFile, 'utf8')));
    } catch {
      // None was noted yet, or it is damaged: runs are still found in the activity view.
      return {};
    }
  }

  #write(runs: Runs): void {
    const { runsFile, logger } = this.#services;
    try {
      mkdirSync(path.dirname(runsFile), { recursive: true });
      writeFileSync(`${runsFile}.${process.pid}`, JSON.stringify(runs));
      renameSync(`${runsFile}.${process.pid}`, runsFile);
    } catch (error) {
      logger.warn('the run of a document could not be noted', { error });
    }
  }
}
