import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import * as z from 'zod';
import { fromWire, toWire, wireName } from '../../contract/wireNames.ts';
import type { RunLocation } from '../../ui/plans/intentSession.ts';
import type { Services } from '../services.ts';
import type { IntentDocument } from './intentDocument.ts';

/** Persists which run belongs to which intent document. */

/** When the limit is exceeded, the oldest entries are removed. */
const maxRuns = 50;

const storedRunsSchema = z.record(
  z.string(),
  z.object({
    connectionId: z.string(),
    runUuid: z.string(),
    isInProgress: wireName('isGoing', z.boolean().default(false)),
  }),
);

/** `isInProgress` is `true` until a window has seen the run finish. */
type StoredRun = RunLocation & { readonly isInProgress: boolean };
type Runs = Readonly<Record<string, StoredRun>>;

/**
 * Stores each document's run, so that it can be restored after a reload. It writes its own file synchronously,
 * because VS Code in a browser saves extension state only after a few seconds, and an earlier reload would lose it.
 */
export class DocumentRunStore {
  readonly #services: Pick<Services, 'runsFile' | 'registry' | 'logger'>;
  /** The last recorded run of each document, to avoid writing the file on every session change. */
  readonly #recorded = new Map<string, StoredRun | null>();

  constructor(services: Pick<Services, 'runsFile' | 'registry' | 'logger'>) {
    this.#services = services;
  }

  /**
   * Resumes the stored run of a newly opened document. Resolves to `true` if it resumed a run that was last seen in
   * progress.
   */
  async restore({ uri, session }: IntentDocument): Promise<boolean> {
    const stored = this.#read()[uri.toString()];
    if (stored === undefined) return false;
    this.#recorded.set(uri.toString(), stored);
    const { registry, logger } = this.#services;
    const { isInProgress, ...location } = stored;
    try {
      await registry.ready;
      await session.resume(location);
    } catch (error) {
      logger.warn('Failed to resume a previous run', { error });
    }
    return isInProgress && session.runLocation?.runUuid === location.runUuid;
  }

  /** Records a document's run, or removes it when a new plan replaces it. */
  record({ uri, session }: IntentDocument): void {
    const documentKey = uri.toString();
    const { runLocation, plan, follower } = session;
    const recorded = this.#recorded.get(documentKey);
    const run =
      runLocation === null
        ? null
        : { ...runLocation, isInProgress: follower?.uuid !== runLocation.runUuid || !follower.isFinished };
    // A finished run must not be marked as in progress again while it is being reloaded.
    const isUnchanged =
      recorded?.runUuid === run?.runUuid && (recorded?.isInProgress !== true || run?.isInProgress === true);
    if (isUnchanged || (run === null && plan === null)) return;
    this.#store(documentKey, run);
  }

  /** Removes the run stored for a URI that a new document is about to reuse. */
  forget(documentKey: string): void {
    if (this.#read()[documentKey] !== undefined) this.#store(documentKey, null);
  }

  #store(documentKey: string, run: StoredRun | null): void {
    this.#recorded.set(documentKey, run);
    // Other windows write to the same file.
    const others = Object.entries(this.#read()).filter(([key]) => key !== documentKey);
    const entry = run === null ? [] : [[documentKey, run] as const];
    this.#write(Object.fromEntries([...others, ...entry].slice(-maxRuns)));
  }

  #read(): Runs {
    try {
      return storedRunsSchema.parse(
        fromWire(storedRunsSchema, JSON.parse(readFileSync(this.#services.runsFile, 'utf8'))),
      );
    } catch {
      // The file is missing or corrupt. Runs can still be found in the Activity view.
      return {};
    }
  }

  #write(runs: Runs): void {
    const { runsFile, logger } = this.#services;
    try {
      mkdirSync(path.dirname(runsFile), { recursive: true });
      writeFileSync(`${runsFile}.${process.pid}`, JSON.stringify(toWire(storedRunsSchema, runs)));
      renameSync(`${runsFile}.${process.pid}`, runsFile);
    } catch (error) {
      logger.warn('Failed to store the run of a document', { error });
    }
  }
}
