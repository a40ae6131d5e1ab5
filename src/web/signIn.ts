import { html, nothing, render, type TemplateResult } from 'lit';
import { createApiCaller } from '../client/apiCaller.ts';
import { ClientError, errorFromResponse, toFleetError } from '../client/clientError.ts';
import type { HttpRequest } from '../client/httpClient.ts';
import { describeSignInError } from '../contract/access/signInErrorMessages.ts';
import { signInRoutes } from '../contract/access/signInRoutes.ts';
import { identityRoutes } from '../contract/intent/identity.ts';
import { UserFacingError } from '../ui/host/userFacingError.ts';
import { apiUrl, createFetchTransport } from './connection/fetchTransport.ts';
import { button } from './dialogs/dialog.ts';
import { toasts } from './dialogs/toasts.ts';
import { draftStorage } from './draftStorage.ts';
import { webMessages as messages } from './webMessages.ts';

/** The sign-in page. It appears at the address of the requested page, so that a link survives signing in. */

const transport = createFetchTransport();
const timeoutMs = 15_000;

/** Resolves when the browser has a session. Until then, it shows the sign-in page or why there can be none. */
export async function requireSession(): Promise<void> {
  const problem = takeSignInError();
  try {
    if (!isSecureContext) draw(messages.httpsRequired());
    else if (await hasSession()) return void (problem && toasts.notify('warning', problem));
    else return await signIn(problem);
  } catch (error) {
    // While the identity provider or the store is down, a session may be refused, but a key still works.
    const { httpStatus, code } = toFleetError(error);
    if (httpStatus === 503 || code === 'timeout') return signIn(describeFailure(error)).catch(showFailure);
    return showFailure(error);
  }
  return new Promise(() => undefined);
}

function showFailure(error: unknown): Promise<never> {
  draw(
    describeFailure(error),
    button(messages.retry(), () => location.reload(), true),
  );
  return new Promise(() => undefined);
}

let isSwitchingKey = false;

/** Signs in with the key that `issue` returns. A reload in the meantime would discard the only copy of its secret. */
export async function switchKey(issue: () => Promise<string>): Promise<void> {
  isSwitchingKey = true;
  try {
    const problem = await tryKey(await issue());
    if (problem !== null) throw new UserFacingError(problem);
  } finally {
    isSwitchingKey = false;
  }
}

/** Call it after a 401. If the session has ended, the page is reloaded, which discards its data. */
export function leaveIfSignedOut(): void {
  hasSession().then(
    (isSignedIn) => isSignedIn || isSwitchingKey || location.reload(),
    () => undefined,
  );
}

/** Ends the session. */
export async function signOut(): Promise<void> {
  try {
    await isAccepted(signInRoutes.signOut);
    draftStorage.save({});
    location.reload();
  } catch (error) {
    void toasts.notify('error', messages.signOutFailed({ reason: toFleetError(error).message }));
  }
}

function hasSession(): Promise<boolean> {
  return isAccepted(identityRoutes.me);
}

/** Resolves to `false` if the credential is missing or wrong, and rejects for any other failure. */
async function isAccepted(
  { method, path }: Pick<HttpRequest, 'method' | 'path'>,
  body?: object,
): Promise<boolean> {
  const reply = await transport.request({ method, path, timeoutMs, body: body && JSON.stringify(body) });
  const failure = reply.status === 204 ? null : errorFromResponse(reply, location.host);
  if (failure !== null && failure.code !== 'unauthorized' && failure.code !== 'signedOut')
    throw new ClientError(failure);
  return failure === null;
}

function takeSignInError(): string {
  const url = new URL(location.href);
  const code = url.searchParams.get('signInError');
  if (code === null) return '';
  url.searchParams.delete('signInError');
  history.replaceState(null, '', url);
  return describeSignInError(code);
}

async function signIn(firstProblem: string): Promise<void> {
  const { oidc } = await createApiCaller(async () => transport).call(signInRoutes.signInMethods, {});
  const providerUrl = apiUrl(signInRoutes.startOidc.path, {
    next: `${location.pathname.split('/').at(-1)}${location.search}`,
  });
  return new Promise((resolve) => {
    const submit = async (event: Event): Promise<void> => {
      event.preventDefault();
      const problem = await tryKey(document.querySelector('input')?.value ?? '').catch(describeFailure);
      if (problem === null) resolve();
      else draw(problem, form);
    };
    const form = html`${oidc && html`<a class="control primary" href=${providerUrl.href}>${messages.signInWith({ provider: oidc.name })}</a>`}
      <form @submit=${submit}>
        <label>${messages.apiKey()}<input class="field" type="password" autocomplete="current-password" required maxlength="1000" ?autofocus=${oidc === null}></label>
        <button class="control ${oidc === null ? 'primary' : ''}">${messages.signInWithKey()}</button>
      </form>
      ${oidc === null ? html`<p class="description">${messages.keyHint()}</p>` : nothing}`;
    draw(firstProblem, form);
  });
}

/** Returns why a key did not start a session, or `null`. */
async function tryKey(text: string): Promise<string | null> {
  const key = text.trim().replace(/^(["'`])(.*)\1$/, '$2');
  if (key === '' || !(await isAccepted(signInRoutes.signInWithKey, { key }))) return messages.keyRejected();
  return (await hasSession()) ? null : messages.cookieRejected();
}

function describeFailure(error: unknown): string {
  const { httpStatus, message } = toFleetError(error);
  const isFromAggregator = httpStatus !== null && (httpStatus < 500 || httpStatus === 503);
  return isFromAggregator ? message : messages.serverFailed({ reason: message.replace(/\.$/, '') });
}

function draw(problem: string, controls?: TemplateResult): void {
  render(
    html`<main class="sign-in"><h1>${messages.signInTitle()}</h1><p class="problem" role="alert">${problem}</p>${controls}<p class="description"><a href="manual/README.html">${messages.openManual()}</a></p></main>`,
    document.body,
  );
}
