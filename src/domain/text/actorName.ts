import { plainText } from '../../base/text.ts';
import { labelMessages } from './labelMessages.ts';

/** Returns the name of the user who performed an action, or a placeholder if the server did not report one. */
export function actorName(actor: string | null): string {
  return actor === null ? labelMessages.unknownUser() : plainText(actor, 90);
}
