import { DisposableStore } from '../../../base/lifecycle.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import type { FlowContext } from '../flowContext.ts';
import { uploadPromptMessages as messages } from './uploadPromptMessages.ts';

const timeoutMs = 30_000;

/**
 * Waits for the first data of one cluster, or else of any. The Explorer offers the upload before a view has loaded it.
 *
 * @throws UserFacingError if there is no cluster
 */
export async function waitForStorages(
  { model, host, clock }: FlowContext,
  clusterId?: string,
): Promise<void> {
  const isLoaded = (): boolean =>
    model
      .clusters()
      .some(({ id, record }) => id === (clusterId ?? id) && record.sections.resources.state !== 'notLoaded');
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
