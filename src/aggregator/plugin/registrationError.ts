/** A registration was rejected. The message is for the user who entered it in NetBox. */
export class RegistrationError extends Error {
  readonly code: 'unknown' | 'refused';

  constructor(message: string, code: 'unknown' | 'refused' = 'refused') {
    super(message);
    this.code = code;
  }
}
