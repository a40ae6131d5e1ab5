import { showInfo } from '../../messages.ts';
import type { Services } from '../../services.ts';

/** Removes the simulated clusters. Nothing is asked: they hold nothing, and come back with Try the Demo. */
export async function removeDemo({ registry }: Services): Promise<void> {
  for (const { id } of registry.settings.filter(({ kind }) => kind === 'demo')) await registry.remove(id);
}

/** After a real connection was added: simulated clusters beside real ones are a trap. */
export async function offerToRemoveDemo(services: Services): Promise<void> {
  if (!services.registry.settings.some(({ kind }) => kind === 'demo')) return;
  const remove = 'Remove Demo';
  const answer = await showInfo(
    'The simulated clusters are still listed beside your own, marked "demo".',
    remove,
  );
  if (answer === remove) await removeDemo(services);
}
