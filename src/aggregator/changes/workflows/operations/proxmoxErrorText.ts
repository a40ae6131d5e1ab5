import { joinSentences } from '../../../../base/text.ts';
import { adviceForError } from '../../../../domain/states/errorAdvice.ts';
import { changeServiceMessages } from '../../facts/changeServiceMessages.ts';

/** Formats Proxmox errors for operation results. */

/** Quotes a Proxmox error as a sentence, followed by advice if there is any. */
export function formatProxmoxError(error: string): string {
  const quoted = changeServiceMessages.proxmoxError({ error: error.replace(/(?<![.!\s])[.!\s]+$/, '') });
  return joinSentences(quoted, adviceForError(error));
}
