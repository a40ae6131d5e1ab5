import { isUnsupportedRoute, longTimeoutMs } from '../../../client/apiCaller.ts';
import { alarmRoutes } from '../../../contract/alarms/alarmRoutes.ts';
import type { PageAction } from '../../../contract/pages/pageElements.ts';
import { evidenceMessages as messages } from '../../../domain/alarms/evidence/evidenceMessages.ts';
import { incidentReport } from '../../../domain/alarms/evidence/incidentReport.ts';
import { nameText } from '../../../domain/text/labels.ts';
import { formatIntentError } from '../../changes/intentErrors.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { silenceUiMessages } from '../../silences/silenceUiMessages.ts';
import type { FlowContext } from '../flowContext.ts';

/** Copies the timeline of an alarm as Markdown. */
export async function copyReport(
  context: FlowContext,
  { connectionId, alarm: id, atMs }: Extract<PageAction, { kind: 'copyReport' }>,
): Promise<void> {
  const { model, host } = context;
  const name = model.connection(connectionId)?.name ?? '';
  const server = context.server(connectionId);
  if (server === undefined)
    throw new UserFacingError(silenceUiMessages.notConnected({ connection: nameText(name) }));
  const query = { id, at: atMs === undefined ? undefined : Math.ceil(atMs) };
  const { alarm } = await server.intent
    .call(alarmRoutes.alarmEvidence, { query, timeoutMs: longTimeoutMs })
    .catch((error: unknown) => {
      throw new UserFacingError(
        isUnsupportedRoute(error)
          ? messages.unsupported({ server: nameText(name) })
          : formatIntentError(error, name),
      );
    });
  if (alarm === null) throw new UserFacingError(messages.notFound({ id }));
  await host.copy(incidentReport(alarm));
  void host.notify('info', messages.reportCopied());
}
