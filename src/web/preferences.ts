import { parseJson } from '../base/parseJson.ts';

/** Personal settings in the browser's storage. If storage is blocked or full, they last until the page is reloaded. */

const unsaved = new Map<string, unknown>();

/** Returns a stored value, which the caller must validate. */
export function loadPreference(name: string): unknown {
  if (unsaved.has(name)) return unsaved.get(name);
  try {
    return parseJson(localStorage.getItem(`proxbox.${name}`) ?? 'null');
  } catch {
    return null;
  }
}

/** Stores a value as JSON. */
export function savePreference(name: string, value: unknown): void {
  try {
    localStorage.setItem(`proxbox.${name}`, JSON.stringify(value));
    unsaved.delete(name);
  } catch {
    unsaved.set(name, value);
  }
}
