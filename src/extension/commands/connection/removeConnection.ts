import { connectionSetupMessages } from '../../connections/connectionSetupMessages.ts';
import { showModal } from '../../dialogs.ts';
import type { Services } from '../../services.ts';
import { pickConnection } from './pickConnection.ts';
import { discardSession } from './signIn.ts';

/** Removes a connection and its stored key after confirmation. */
export async function removeConnection(services: Services, argument: unknown): Promise<void> {
  const setting = await pickConnection(services.registry, argument, connectionSetupMessages.selectToRemove());
  if (setting === undefined) return;
  const remove = connectionSetupMessages.removeButton();
  const answer = await showModal(
    connectionSetupMessages.removeQuestion({ name: setting.name }),
    connectionSetupMessages.removeDetail(),
    remove,
  );
  if (answer !== remove) return;
  const change = () => services.registry.remove(setting.id);
  await (setting.kind === 'aggregator' ? discardSession(services, setting, change) : change());
}
