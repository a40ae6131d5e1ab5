import type { TestApi } from '../../../src/extension/extension.ts';
import { FormDriver } from '../../support/flows/formDriver.ts';
import { eventually } from './access.ts';

/** Returns the form in the active editor. */
export async function activeForm({ pages }: TestApi): Promise<FormDriver> {
  const pageKey = await eventually(
    'a form',
    () => pages.activePageKey('proxbox.plan')?.match(/^form:.*/)?.[0],
  );
  return new FormDriver(await pages.open('proxbox.plan', pageKey));
}
