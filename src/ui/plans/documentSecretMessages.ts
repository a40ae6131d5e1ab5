import { defineMessages } from '../../base/messageCatalog.ts';

/** Prompts and errors for the passwords that a document names. */
export const documentSecretMessages = defineMessages('documentSecret', {
  prompt: 'Enter the guest password {name}:',
  repeat: 'Enter it again:',
  mismatch: 'The passwords differ, so nothing was changed. Run the command again.',
  invalid: 'The value of {name} must be one line of 5 to 128 characters.',
  missing:
    'A new guest needs a password, so nothing was changed. Set {variable}, or run the command in a terminal.',
  title: 'Guest Password {name}',
  useOnce: 'Use Once',
  save: 'Save in Secret Storage',
  useSaved: 'Use Saved Password',
  forget: 'Delete Saved Password and Enter Another',
});
