import type { Clock } from '../../base/clock.ts';
import { deepEqual } from '../../base/deepEqual.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { plainText } from '../../base/text.ts';
import type { IntentDocument } from '../../contract/intent/intentDocument.ts';
import { documentEntries } from '../../contract/intent/intentDocument.ts';
import type { Drift, PlanReply } from '../../contract/intent/plan.ts';
import { reasonCodes } from '../../contract/intent/reasonCodes.ts';
import type { SourcePath } from '../../contract/source/sourceTree.ts';
import { valueAt } from '../../contract/source/sourceTree.ts';
import type { IntentLanguage } from '../documents/intentFile.ts';
import type { IntentDiagnostic, ParsedIntent } from '../documents/parseIntent.ts';
import { formatValue, replacementText } from '../documents/replaceValue.ts';
import { driftMessages } from './driftMessages.ts';
import { messageOf } from './planError.ts';

/** Compares an open document with its cluster in the background. */

/** A comparison takes one Proxmox request per guest, so a large document is compared less often. */
const minIntervalMs = 30_000;
const intervalMsPerGuest = 1_000;
const editDelayMs = 1_500;

export interface DriftMonitorOptions {
  readonly clock: Clock;
  readonly language: IntentLanguage;
  /** Sends a read-only plan. Returns `null` while the document is invalid or has no cluster. */
  readonly compare: () => Promise<Comparison | null>;
  readonly changed: () => void;
}

interface Comparison {
  readonly document: IntentDocument;
  readonly plan: PlanReply;
}

/** Keeps the last comparison of a document, and repeats it while the document is visible. */
export class DriftMonitor implements Disposable {
  readonly #options: DriftMonitorOptions;
  #result: Comparison | { readonly error: string } | null = null;
  #timer: Disposable | null = null;
  #isEnabled = false;
  /** Incremented to discard the response to an earlier request. */
  #generation = 0;

  constructor(options: DriftMonitorOptions) {
    this.#options = options;
  }

  setEnabled(isEnabled: boolean): void {
    if (isEnabled === this.#isEnabled) return;
    this.#isEnabled = isEnabled;
    this.#schedule(0);
  }

  /** Compares again soon, because the document or the cluster has changed. */
  invalidate(): void {
    this.#schedule(editDelayMs);
  }

  /** Returns the differences of the entries that have not been edited since they were compared. */
  diagnostics(text: string, { document, source }: ParsedIntent): IntentDiagnostic[] {
    const result = this.#result;
    if (result === null || document === null) return [];
    const note = (code: string, path: SourcePath, message: string): IntentDiagnostic => ({
      severity: 'information',
      origin: 'semantic',
      code,
      message,
      path,
      range: source.valueRange(path),
    });
    const notCompared = (reason: string): IntentDiagnostic =>
      note('drift_unknown', ['cluster'], driftMessages.notCompared({ reason }));
    if ('error' in result) return [notCompared(result.error)];
    if (result.document.cluster !== document.cluster) return [];
    const mark = (entryPath: SourcePath, { path: field, live }: Drift): IntentDiagnostic => {
      const path = [...entryPath, ...field];
      if (live === null) return note('drift', path, driftMessages.notSet());
      const value = plainText(formatValue(live), 120);
      if (valueAt(source.value, path) === undefined)
        return note(
          'drift',
          path,
          driftMessages.notListed({ name: plainText(String(field.at(-1)), 60), value }),
        );
      const replacement = replacementText(text, this.#options.language, source, path, live);
      return {
        ...note('drift', path, driftMessages.liveValue({ value })),
        ...(replacement !== null && {
          fix: { title: driftMessages.useLiveValue({ value }), text: replacement, isVerbatim: true },
        }),
      };
    };
    const compared = documentEntries(result.document);
    const current = documentEntries(document);
    const marks = result.plan.verdicts.flatMap(({ index, op, verdict, message, findings, drift = [] }) => {
      const location = current[index];
      if (location === undefined || !deepEqual(location, compared[index])) return [];
      const { path, idField } = location;
      const differences = [
        ...drift.map((value) => mark(path, value)),
        ...findings
          .filter(({ code }) => code === reasonCodes.driftRemains)
          .map((finding) => note('drift', [...path, finding.field ?? idField], plainText(finding.message))),
      ];
      if (differences.length > 0) return differences;
      if (verdict !== 'blocked' && op !== 'create') return [];
      return note(
        'drift_unknown',
        [...path, idField],
        verdict === 'blocked' ? (message ?? '') : driftMessages.notCreated(),
      );
    });
    return [...result.plan.blockers.map(({ message }) => notCompared(message)), ...marks];
  }

  dispose(): void {
    this.setEnabled(false);
  }

  #schedule(delayMs: number): void {
    this.#generation += 1;
    this.#timer?.dispose();
    this.#timer = this.#isEnabled
      ? this.#options.clock.setTimeout(() => void this.#compare(), delayMs)
      : null;
  }

  async #compare(): Promise<void> {
    const generation = this.#generation;
    const result = await this.#options.compare().catch((error: unknown) => ({ error: messageOf(error) }));
    if (generation !== this.#generation) return;
    const hasChanged = result !== this.#result;
    this.#result = result;
    const guestCount = result !== null && 'document' in result ? result.document.guests.length : 0;
    this.#schedule(result === null ? editDelayMs : Math.max(minIntervalMs, guestCount * intervalMsPerGuest));
    if (hasChanged) this.#options.changed();
  }
}
