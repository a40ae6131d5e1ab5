import type { SignInErrorCode } from '../../contract/access/signInErrorMessages.ts';

/** A refused sign-in. The user gets the text of the code, and the log gets the message. */
export class SignInError extends Error {
  readonly code: SignInErrorCode;

  constructor(code: SignInErrorCode, message: string = code) {
    super(message);
    this.code = code;
  }
}
