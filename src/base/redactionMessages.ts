import { defineMessages } from './messageCatalog.ts';

/** Errors about text that contains redacted secrets. */
export const redactionMessages = defineMessages('redaction', {
  placeholderOverwritesSecret:
    'The new text contains "{placeholder}", which only stands for a hidden secret and must not be saved. Replace the placeholder, or edit the text in Proxmox.',
});
