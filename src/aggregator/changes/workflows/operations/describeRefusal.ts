import { changeServiceMessages } from '../../facts/changeServiceMessages.ts';

/** Returns why a step or one of its calls was refused, without the claim that the step made no changes. */
export function describeRefusal({ message }: { readonly message: string }): string {
  return message.replace(` ${changeServiceMessages.stepChangedNothing()}`, '');
}
