import { plainText } from '../../base/text.ts';
import { hostMessages as messages } from '../../ui/host/hostMessages.ts';
import { showWarning } from '../dialogs.ts';

/** Reports that a connection's store is missing from its folder. Resolves to whether the user wants to start anew. */
export async function reportLostStore(connectionName: string, folder: string): Promise<boolean> {
  const text = messages.storeLost({ name: plainText(connectionName, 80), folder });
  return (await showWarning(text, messages.startAnew())) === messages.startAnew();
}
