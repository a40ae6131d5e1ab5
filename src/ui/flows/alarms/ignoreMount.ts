import { mountMarkName } from '../../../contract/model/alarms/suppressionScope.ts';
import { silenceUiMessages as messages } from '../../silences/silenceUiMessages.ts';
import { markScopeText } from '../../silences/suppressionRows.ts';
import type { FlowContext } from '../flowContext.ts';
import { callClusterServer, toSuppressionFields } from './callClusterServer.ts';
import { promptForSuppressionOptions } from './promptForSuppressionOptions.ts';

/** Stops the alarms about one file system of a guest, for all users of its server. */
export async function ignoreMount(context: FlowContext, guestId: string, mountPoint: string): Promise<void> {
  const { model, host } = context;
  const entry = model.entryOf(guestId);
  const guest = model.guest(guestId);
  if (entry === undefined || guest === undefined) return void host.notify('info', messages.alarmCleared());
  const mark = { type: 'mount', name: mountMarkName(guest.vmid, mountPoint) } as const;
  const scope = markScopeText(model, entry, mark);
  const options = await promptForSuppressionOptions(
    context,
    messages.ignoreTitle({ scope }),
    { label: messages.untilRemoved(), isDefault: true },
    { asksForComment: false },
  );
  if (options === undefined) return;
  const fields = toSuppressionFields(context, entry.connection.id, options);
  await callClusterServer(context, entry, (client) =>
    client.markIntentionallyOff(entry.record.key, { ...mark, ...fields }),
  );
  void host.notify('info', messages.ignored({ scope }));
}
