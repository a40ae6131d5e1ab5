import { showInfo, showModal } from '../../dialogs.ts';
import type { Services } from '../../services.ts';
import { demoCommandMessages } from './demoCommandMessages.ts';

/** Removes the demo connection after confirmation, because the changes to its simulated clusters are lost. */
export async function confirmAndRemoveDemo(services: Services): Promise<void> {
  const remove = demoCommandMessages.removeButton();
  const answer = await showModal(
    demoCommandMessages.removeQuestion(),
    demoCommandMessages.removeDetail(),
    remove,
  );
  if (answer === remove) await removeDemo(services);
}

async function removeDemo({ registry }: Services): Promise<void> {
  for (const { id } of registry.settings.filter(({ kind }) => kind === 'demo')) await registry.remove(id);
}

/** Offers to remove the demo after a real connection is added, because the two are easy to confuse. */
export async function promptToRemoveDemo(services: Services): Promise<void> {
  if (!services.registry.settings.some(({ kind }) => kind === 'demo')) return;
  const remove = demoCommandMessages.removeButton();
  const answer = await showInfo(demoCommandMessages.stillListed(), remove);
  if (answer === remove) await removeDemo(services);
}
