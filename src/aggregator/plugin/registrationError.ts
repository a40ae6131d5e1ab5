/** An endpoint registration from the NetBox plugin was rejected. The message is for the user who entered it. */
export class RegistrationError extends Error {
  readonly code: 'unknown' | 'refused';

  constructor(message: string, code: 'unknown' | 'refused' = 'refused') {
    super(message);
    this.code = code;
  }
}
