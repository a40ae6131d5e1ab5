import { defineMessages } from '../../../base/messageCatalog.ts';

/** Errors about sessions, and the page that completes an editor's sign-in. */
export const sessionMessages = defineMessages('session', {
  notSignedIn: 'You are not signed in. Sign in to continue.',
  ended: 'Your session has ended. Sign in again.',
  unconfirmed:
    'The aggregator cannot confirm your account, because the identity provider or the store is unavailable. Your session will resume automatically when it can. If it does not, sign out and sign in again. API keys still work.',
  headerRequired: 'A request with a session cookie must have the header X-Proxbox-Request: 1.',
  invalidCode: 'This code has expired, was already used, or belongs to another sign-in. Sign in again.',
  unknownSession: 'No session with this ID was found. It may have already ended.',
  unknownPerson: 'No person with this ID was found.',
  codeTitle: 'Finish signing in',
  codeInstruction: 'Copy this code and paste it into your editor within five minutes.',
  codeWarning:
    'The code signs in to {host} as {actor}. Never send it to another person. If you did not start this sign-in in your own editor, close this page.',
  failedTitle: 'Sign-in failed',
});
