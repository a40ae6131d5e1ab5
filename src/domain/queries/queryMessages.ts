import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts about queries. */
export const queryMessages = defineMessages('query', {
  invalid: 'The query is not valid.',
  unknownValue: '"is:{filter}" is not a filter. Use one of these values: {values}.',
  unknownKey: '"{filter}" is not a filter. Put it in quotes, or add a value to one of these: {keys}',
  undecided: '{count} more {count:guest|guests} may match, but could not be checked.',
});
