import { parseJson } from '../base/parseJson.ts';
import type { DraftStorage } from '../ui/forms/formDrafts.ts';

const key = 'proxbox.drafts';
let unsaved: object | null = null;

/** The drafts of this tab. If storage is blocked or full, they last until the page is reloaded. */
export const draftStorage: DraftStorage = {
  load() {
    try {
      return unsaved ?? parseJson(sessionStorage.getItem(key) ?? 'null');
    } catch {
      return null;
    }
  },
  save(value) {
    try {
      sessionStorage.setItem(key, JSON.stringify(value));
      unsaved = null;
    } catch {
      unsaved = value;
    }
  },
};
