import {
  type ConnectionDraft,
  draftToSecret,
  draftToSetting,
  emptyDraft,
} from '../../connections/connectionDraft.ts';
import { connectionSetupMessages } from '../../connections/connectionSetupMessages.ts';
import { runConnectionWizard } from '../../connections/connectionWizard.ts';
import type { Services } from '../../services.ts';
import { unusedConnectionId } from '../../settings/connectionSettings.ts';
import { promptToRemoveDemo } from '../demo/removeDemo.ts';

/** The Add Connection command. */

/** Answers from a canceled wizard, without the secret. They prefill the next wizard in this window. */
let unfinishedDraft: ConnectionDraft | null = null;

/** Runs the connection wizard and saves the result. The secret is stored before the setting that refers to it. */
export async function addConnection(services: Services): Promise<void> {
  services.secrets.assertWritable();
  const draft = unfinishedDraft ?? emptyDraft();
  const finished = await runConnectionWizard(
    draft,
    { title: connectionSetupMessages.addTitle(), includeKindStep: true, includeSecretSteps: true },
    {
      open: services.openOptions,
      storedSecret: async () => ({ state: 'absent' }),
      registerSecret: (secret) => services.secrets.registerForRedaction(secret),
    },
  );
  unfinishedDraft = finished ? null : { ...draft, secret: '', hasFullToken: false };
  if (!finished) return;
  const id = unusedConnectionId(draft.name, new Set(services.registry.settings.map((setting) => setting.id)));
  const secret = draftToSecret(draft);
  if (secret !== null) await services.secrets.store(id, secret);
  const setting = draftToSetting(draft, id);
  await services.registry.save(setting);
  if (setting.kind !== 'demo') void promptToRemoveDemo(services);
}
