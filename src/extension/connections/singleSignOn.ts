import { createHash, randomBytes } from 'node:crypto';
import * as vscode from 'vscode';
import { plainText } from '../../base/text.ts';
import { createApiCaller } from '../../client/apiCaller.ts';
import { sessionIdOf, signInRoutes } from '../../contract/access/signInRoutes.ts';
import { routes } from '../../contract/fleet/routes.ts';
import { actorName } from '../../domain/text/actorName.ts';
import { formatIntentError } from '../../ui/changes/intentErrors.ts';
import { escapeIcons } from '../../ui/text/markdown.ts';
import { showError, showInfo } from '../dialogs.ts';
import type { AggregatorSetting } from '../settings/connectionSettings.ts';
import { connectionSetupMessages as messages } from './connectionSetupMessages.ts';
import { connectAggregator, type OpenConnectionOptions, type SecretReader } from './openConnection.ts';
import { unquote } from './tokenPrompts.ts';
import { type StepAnswer, type StepPosition, showInputStep, showPickStep } from './wizardSteps.ts';

/** Obtains the credential for an aggregator: a session token from single sign-on, or an API key. */

/** An aggregator, and how to reach it. */
export interface SignInTarget {
  readonly setting: AggregatorSetting;
  readonly open: Omit<OpenConnectionOptions, 'secrets'>;
}

/** An aggregator's identity provider, and the address at which signing in starts. */
export interface SignInProvider {
  readonly name: string;
  readonly url: string;
}

/** Short, because the user is waiting for the next prompt. */
const timeoutMs = 5_000;

/** Returns `null` if the aggregator accepts only keys. Rejects if it cannot be reached. */
export async function findProvider(target: SignInTarget): Promise<SignInProvider | null> {
  return (await withCaller(target, '', ({ call }) => call(routes.root, { timeoutMs }))).signIn ?? null;
}

/** Prompts for a key, or offers single sign-on first if there is a provider. */
export async function promptForCredential(
  position: StepPosition,
  target: SignInTarget,
  provider: SignInProvider | null,
): Promise<StepAnswer<string>> {
  if (provider === null) return promptForKey(position);
  const name = escapeIcons(plainText(provider.name, 40));
  for (;;) {
    const method = await showPickStep(position, messages.selectSignInMethod(), [
      {
        label: `$(sign-in) ${messages.signInWith({ provider: name })}`,
        description: new URL(provider.url).host,
        value: () =>
          signInThroughBrowser(position, target, provider, (url) =>
            vscode.env.openExternal(vscode.Uri.parse(url)),
          ),
      },
      {
        label: `$(copy) ${messages.copySignInLink()}`,
        description: messages.copySignInLinkDescription(),
        value: () =>
          signInThroughBrowser(position, target, provider, (url) => vscode.env.clipboard.writeText(url)),
      },
      { label: `$(key) ${messages.useApiKey()}`, value: () => promptForKey(position) },
    ]);
    if (typeof method !== 'object') return method;
    const answer = await method.value();
    if (answer !== 'back') return answer;
  }
}

/** Returns a connection's stored credential if it is a session token. */
export async function readSessionToken(
  secrets: SecretReader,
  setting: AggregatorSetting,
): Promise<string | null> {
  const result = await secrets.read(setting);
  if (result.state !== 'found' || result.secret.kind !== 'aggregator') return null;
  return sessionIdOf(result.secret.apiKey) === null ? null : result.secret.apiKey;
}

/** Ends a session on the aggregator. */
export async function endSession(target: SignInTarget, token: string): Promise<void> {
  await withCaller(target, token, ({ callText }) => callText(signInRoutes.signOut, { timeoutMs }));
}

async function promptForKey(position: StepPosition): Promise<StepAnswer<string>> {
  const answer = await showInputStep(position, {
    prompt: messages.keyPrompt(),
    password: true,
    check: (text) => (text === '' ? messages.keyRequired() : null),
  });
  return typeof answer === 'object' ? { value: unquote(answer.value) } : answer;
}

/** A pasted code needs no connection from the browser to the editor, so this also works remotely and in a browser. */
async function signInThroughBrowser(
  position: StepPosition,
  target: SignInTarget,
  provider: SignInProvider,
  showLink: (url: string) => Thenable<unknown>,
): Promise<StepAnswer<string>> {
  const verifier = randomBytes(32).toString('base64url');
  const challenge = createHash('sha256').update(verifier).digest('base64url');
  // The result is ignored, because the user can also copy the address from the editor's dialog.
  await showLink(`${provider.url}?challenge=${challenge}`);
  const answer = await showInputStep(position, {
    prompt: messages.codePrompt(),
    password: true,
    check: (text) => (sessionIdOf(text) === null ? messages.codeInvalid() : null),
  });
  if (typeof answer !== 'object') return answer;
  try {
    const body = { code: answer.value, verifier };
    const { token, actor } = await withCaller(target, '', ({ call }) =>
      call(signInRoutes.redeemSignInCode, { body }),
    );
    void showInfo(messages.signedIn({ user: actorName(actor) }));
    return { value: token };
  } catch (error) {
    void showError(formatIntentError(error, target.setting.name || target.setting.host));
    return 'back';
  }
}

async function withCaller<T>(
  { setting, open }: SignInTarget,
  apiKey: string,
  use: (caller: ReturnType<typeof createApiCaller>) => Promise<T>,
): Promise<T> {
  const secrets: SecretReader = {
    read: async () => ({ state: 'found', secret: { kind: 'aggregator', apiKey } }),
  };
  const client = await connectAggregator(setting, { ...open, secrets });
  return use(createApiCaller(async () => client)).finally(() => client.dispose());
}
