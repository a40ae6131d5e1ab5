import { DisposableStore } from '../../../base/lifecycle.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import type { FlowContext } from '../flowContext.ts';
import { uploadPromptMessages as messages } from './uploadPromptMessages.ts';

const timeoutMs = 30_000;

/** Waits for the first data, because the Explorer offers the upload before any view has loaded it. @throws UserFacingError */
export async function waitForStorages({ model, host, clock }: FlowContext): Promise<void> {
  const isLoaded = (): boolean =>
    model.clusters().some(({ record }) => record.sections.resources.state !== 'notLoaded');
  if (isLoaded()) return;
  if (model.connections.length > 0) {
    const listeners = new DisposableStore();
    const loaded = new Promise<void>((resolve) =>
      listeners.add(model.onDidChange(() => isLoaded() && resolve())),
    );
    await host.progress(messages.loading(), () => waitWithTimeout(loaded, clock, timeoutMs));
    listeners.dispose();
  }
  if (model.clusters().length === 0) throw new UserFacingError(messages.noClusters());
}
