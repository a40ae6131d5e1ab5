import { hostMessages } from '../host/hostMessages.ts';
import type { FlowContext } from './flowContext.ts';

/** Saves exported data to a file that the user chooses. */

export interface ExportOptions {
  /** Title of the save dialog. */
  readonly title: string;
  readonly progressTitle: string;
  readonly savedMessage: (file: string) => string;
  /** The suggested file name. Its extension determines the default format. */
  readonly fileName: string;
  readonly read: (format: 'json' | 'csv') => Promise<string>;
}

/** Prompts for a file and writes the data as JSON or CSV, depending on the chosen file extension. */
export async function saveExport(
  context: FlowContext,
  { title, progressTitle, savedMessage, fileName, read }: ExportOptions,
): Promise<void> {
  const { host } = context;
  const formats = fileName.endsWith('.csv') ? (['csv', 'json'] as const) : (['json', 'csv'] as const);
  const file = await host.saveFile({
    title,
    fileName,
    formats,
    read: (format) => host.progress(progressTitle, () => read(format)),
  });
  if (file === undefined) return;
  const open = file.open === undefined ? null : hostMessages.open();
  if ((await host.notify('info', savedMessage(file.name), { open })) === 'open') await file.open?.();
}
