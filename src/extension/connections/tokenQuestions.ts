import { isPveTokenId, type PveToken, parsePveToken } from '../../contract/pveToken.ts';
import { askText, type StepAnswer, type StepPosition } from './quickSteps.ts';

/** Secrets are UUIDs; one that is typed letter by letter is whole with its last letter only. */
const endsWithSecret = /(?:^["']?|=)[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}["']?$/i;

/** Asks for the id of a token. Where people paste the whole token, both parts are taken and nothing stays readable. */
export async function askTokenId(
  position: StepPosition,
  value: string,
): Promise<StepAnswer<string | PveToken>> {
  const answer = await askText(position, {
    prompt: 'Token id, or the whole token. For reading, the role PVEAuditor on / is enough.',
    placeholder: 'ops@pve!console',
    value,
    check: (text) =>
      isPveTokenId(text) || parsePveToken(text) !== null ? null : 'A token id looks like ops@pve!console.',
    takesAtOnce: (text) => endsWithSecret.test(text) && parsePveToken(text) !== null,
    clears: (text) =>
      endsWithSecret.test(text) ? 'That was a secret. Enter the token id first, like ops@pve!console.' : null,
  });
  return typeof answer === 'object' ? { value: parsePveToken(answer.value) ?? answer.value } : answer;
}

/** Asks for the secret of a token; a whole token that is pasted here replaces the id as well. */
export async function askTokenSecret(position: StepPosition, id: string): Promise<StepAnswer<PveToken>> {
  const answer = await askText(position, {
    prompt: `Secret of ${id}. It is kept in the secret storage.`,
    password: true,
    check: secretFault,
  });
  return typeof answer === 'object'
    ? { value: parsePveToken(answer.value) ?? { id, secret: answer.value } }
    : answer;
}

/** Nobody sees what was pasted into a box for secrets, and it replaces a key that may work. */
function secretFault(text: string): string | null {
  if (parsePveToken(text) !== null) return null;
  if (text === '') return 'The secret is needed.';
  if (isPveTokenId(text.replace(/=$/, '')))
    return 'That is a token id. Enter its secret, or the whole token.';
  return /\s/.test(text) ? 'A secret has no spaces.' : null;
}
