import * as z from 'zod';

/** Stores what the user has entered in forms, so that it survives navigation and reloads. */

/** A host's storage for the drafts of one window or tab. */
export interface DraftStorage {
  /** Returns the saved value, which the caller must validate. */
  load(): unknown;
  save(value: object): void;
}

const valuesSchema = z.record(z.string(), z.string());
const draftSchema = z.object({
  savedAtMs: z.number(),
  /** The values that the command has chosen. */
  presets: valuesSchema,
  /** The values that the user has entered. */
  edits: valuesSchema,
});
const draftsSchema = z.record(z.string(), draftSchema).catch({});

export type FormDraft = Omit<z.infer<typeof draftSchema>, 'savedAtMs'>;

/** An older draft would surprise the user more than help them. */
const maxAgeMs = 24 * 3_600_000;
const maxDrafts = 20;

function currentDrafts(storage: DraftStorage, nowMs: number) {
  return Object.entries(draftsSchema.parse(storage.load())).filter(
    ([, { savedAtMs }]) => nowMs - savedAtMs < maxAgeMs,
  );
}

/** Returns the draft of a form's page, which may be empty. */
export function loadDraft(storage: DraftStorage, pageKey: string, nowMs: number): FormDraft {
  return currentDrafts(storage, nowMs).find(([key]) => key === pageKey)?.[1] ?? { presets: {}, edits: {} };
}

/** Replaces the draft of a form's page, or deletes it for `null`. The caller must leave out secrets. */
export function saveDraft(
  storage: DraftStorage,
  pageKey: string,
  draft: FormDraft | null,
  nowMs: number,
): void {
  const others = currentDrafts(storage, nowMs)
    .filter(([key]) => key !== pageKey)
    .slice(1 - maxDrafts);
  storage.save({
    ...Object.fromEntries(others),
    ...(draft && { [pageKey]: { ...draft, savedAtMs: nowMs } }),
  });
}
