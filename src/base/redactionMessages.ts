import { defineMessages } from './messageCatalog.ts';

/** Errors about text that contains redacted secrets. */
export const redactionMessages = defineMessages('redaction', {
  placeholderOverwritesSecret:
    'The new text contains "{placeholder}", which would overwrite a hidden secret. Replace the placeholder, or edit the text in Proxmox.',
});
