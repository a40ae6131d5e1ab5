import { isPveTokenId, type PveToken, parsePveToken } from '../../contract/pveToken.ts';
import { connectionSetupMessages } from './connectionSetupMessages.ts';
import { type StepAnswer, type StepPosition, showInputStep } from './wizardSteps.ts';

/** Wizard prompts for the ID and secret of a Proxmox API token. */

/** Matches a complete token secret (a UUID) at the end of the input. A partly typed one does not match. */
const trailingSecretPattern = /(?:^["']?|=)[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}["']?$/i;

/**
 * Prompts for a token ID. If the user pastes a full token, it is accepted immediately so that the secret does not
 * stay visible.
 */
export async function promptForTokenId(
  position: StepPosition,
  value: string,
): Promise<StepAnswer<string | PveToken>> {
  const answer = await showInputStep(position, {
    prompt: connectionSetupMessages.tokenIdPrompt(),
    placeholder: 'ops@pve!console',
    value,
    check: (text) =>
      isPveTokenId(text) || parsePveToken(text) !== null ? null : connectionSetupMessages.tokenIdInvalid(),
    acceptsImmediately: (text) => trailingSecretPattern.test(text) && parsePveToken(text) !== null,
    reasonToClear: (text) =>
      trailingSecretPattern.test(text) ? connectionSetupMessages.secretInsteadOfId() : null,
  });
  return typeof answer === 'object' ? { value: parsePveToken(answer.value) ?? answer.value } : answer;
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
    ? { value: parsePveToken(answer.value) ?? { id, secret: answer.value } }
    : answer;
}

/** Catches paste mistakes, because the input is masked and may replace a working secret. */
function validateSecret(text: string): string | null {
  if (parsePveToken(text) !== null) return null;
  if (text === '') return connectionSetupMessages.secretRequired();
  if (isPveTokenId(text.replace(/=$/, ''))) return connectionSetupMessages.idInsteadOfSecret();
  return /\s/.test(text) ? connectionSetupMessages.secretHasSpaces() : null;
}
