import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts about queries. */
export const queryMessages = defineMessages('query', {
  invalid: 'The query is not valid.',
  unknownValue: '"is:{filter}" is not a filter. Use one of these values: {values}.',
  unknownKey: '"{filter}" is not a filter. Put it in quotes, or add a value to one of these: {keys}',
  unknownNode: '{cluster} has no known node named {node}. Check the name and the connection to the cluster.',
  guestsRunning:
    '{count} {count:guest is|guests are} still running on {node} ({guests}). Drain the node first.',
  guestsUnknown: 'The state of {count} {count:guest|guests} on {node} is unknown.',
  invalidToolInput: 'The input is not valid. {problems}',
  undecided: '{count} more {count:guest|guests} may match, but could not be checked.',
});
