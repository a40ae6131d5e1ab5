import { defineMessages } from '../../base/messageCatalog.ts';

/** Validation errors for the options of an operation. */
export const optionValidationMessages = defineMessages('optionValidation', {
  invalidSingleLineText: 'Enter a single line of 1 to 100 printable characters.',
  duplicateNode: 'must not list a node twice',
  duplicateResource: 'must not list a resource twice',
  invalidResourceId: 'must be an HA resource ID such as vm:101',
  tooFewResources: 'must list at least two resources',
  invalidSectionName: 'must start with a letter and contain only letters, digits, hyphens and underscores',
  noSettings: 'must include at least one setting to change',
});
