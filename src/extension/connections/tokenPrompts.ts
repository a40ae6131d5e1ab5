import { joinSentences } from '../../base/text.ts';
import {
  findPveToken,
  isPveTokenId,
  type PveToken,
  parsePastedToken,
  parsePveToken,
} from '../../contract/config/pveToken.ts';
import { connectionSetupMessages } from './connectionSetupMessages.ts';
import { type StepAnswer, type StepPosition, showInputStep } from './wizardSteps.ts';

/** Wizard prompts for the ID and secret of a Proxmox API token. */

/**
 * Prompts for a token ID, a full token or the output of `pveum`. A complete token is masked, and a secret without an ID
 * is cleared.
 *
 * @param expectedId the token that the copied commands create. Its secret alone is then sufficient.
 * @param note what else to know about those commands.
 */
export async function promptForTokenId(
  position: StepPosition,
  value: string,
  expectedId?: string,
  note: string | null = null,
): Promise<StepAnswer<string | PveToken>> {
  const parse = (text: string) => parsePastedToken(text, expectedId) ?? findPveToken(text).id;
  const answer = await showInputStep(position, {
    prompt:
      expectedId === undefined
        ? connectionSetupMessages.tokenIdPrompt()
        : joinSentences(connectionSetupMessages.pasteOutputPrompt(), note),
    placeholder: expectedId === undefined ? 'ops@pve!console' : '',
    value: expectedId === undefined ? value : '',
    check(text) {
      if (text.includes('pveum ') && completeToken(text, expectedId) === null)
        return connectionSetupMessages.outputHasNoSecret();
      return parse(text) === undefined ? connectionSetupMessages.tokenIdInvalid() : null;
    },
    password: expectedId !== undefined,
    containsSecret: (text) => parsePastedToken(text, expectedId) !== null,
    reasonToClear: (text) =>
      findPveToken(text).secret === undefined || completeToken(text, expectedId) !== null
        ? null
        : connectionSetupMessages.secretInsteadOfId(),
  });
  return typeof answer === 'object' ? { value: parse(answer.value) ?? answer.value } : answer;
}

function completeToken(text: string, defaultId: string | undefined): PveToken | null {
  const { id = defaultId, secret } = findPveToken(text);
  return id === undefined || secret === undefined ? null : { id, secret };
}

/** Removes the quotes around a pasted key or secret. */
export function unquote(text: string): string {
  return text.replace(/^(["'`])(.*)\1$/, '$2');
}

/** Prompts for a token's secret. A full token also replaces the ID. */
export async function promptForTokenSecret(
  position: StepPosition,
  id: string,
): Promise<StepAnswer<PveToken>> {
  const answer = await showInputStep(position, {
    prompt: connectionSetupMessages.tokenSecretPrompt({ id }),
    password: true,
    check: validateSecret,
  });
  return typeof answer === 'object'
    ? {
        value: parsePastedToken(answer.value, id) ?? { id, secret: unquote(answer.value) },
      }
    : answer;
}

/** Catches paste mistakes, because the input is masked and may replace a working secret. */
function validateSecret(text: string): string | null {
  if (findPveToken(text).secret !== undefined || parsePveToken(text) !== null) return null;
  if (text === '') return connectionSetupMessages.secretRequired();
  if (isPveTokenId(text.replace(/=$/, ''))) return connectionSetupMessages.idInsteadOfSecret();
  return /\s/.test(text) ? connectionSetupMessages.secretHasSpaces() : null;
}
