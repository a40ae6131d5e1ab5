import type { VerbName } from '../../contract/operate/verbs.ts';
import type { ActionButton } from '../../contract/panels.ts';
import { verbWords } from './verbWords.ts';

/** A button that does something to records, after the question that the verb asks for. */
export function verbButton(verb: VerbName, ids: readonly string[], off: string | null = null): ActionButton {
  const { title, stops } = verbWords[verb];
  return {
    label: stops === null ? title : `${title}…`,
    action: { kind: 'operate', verb, ids: [...ids] },
    off,
  };
}

/** Moves the guests of a node elsewhere. */
export function drainButton(id: string): ActionButton {
  return { label: 'Drain Node…', action: { kind: 'drain', id } };
}

/** The way out of HA's error state for guests. */
export function recoverButton(ids: readonly string[], off: string | null = null): ActionButton {
  return { label: 'Recover…', action: { kind: 'recover', ids: [...ids] }, off };
}
