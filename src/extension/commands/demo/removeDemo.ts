import { showInfo } from '../../dialogs.ts';
import type { Services } from '../../services.ts';
import { demoCommandMessages } from './demoCommandMessages.ts';

/** Removes the demo connection. No confirmation is needed, because it holds no user data and can be started again. */
export async function removeDemo({ registry }: Services): Promise<void> {
  for (const { id } of registry.settings.filter(({ kind }) => kind === 'demo')) await registry.remove(id);
}

/** Offers to remove the demo after a real connection is added, because the two are easy to confuse. */
export async function offerToRemoveDemo(services: Services): Promise<void> {
  if (!services.registry.settings.some(({ kind }) => kind === 'demo')) return;
  const remove = demoCommandMessages.removeButton();
  const answer = await showInfo(demoCommandMessages.stillListed(), remove);
  if (answer === remove) await removeDemo(services);
}
