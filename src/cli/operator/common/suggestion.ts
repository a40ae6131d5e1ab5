import { closestName } from '../../../base/closestName.ts';
import { operatorMessages as messages } from './operatorMessages.ts';

/** Asks whether the user meant a similar name; `null` if there is none. */
export function suggestion(text: string, names: Iterable<string>): string | null {
  const name = closestName(text, names);
  return name === null ? null : messages.didYouMean({ name });
}
