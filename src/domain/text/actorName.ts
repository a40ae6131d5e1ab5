import { plainText } from '../../base/text.ts';

/** Who did something, as its server names the person; "somebody" where it does not say. */
export function nameOf(actor: string | null): string {
  return actor === null ? 'somebody' : plainText(actor, 40);
}
