import { defineMessages } from '../../../base/messageCatalog.ts';

/** Texts that refer from an alarm to its cause. */
export const causeMessages = defineMessages('alarmCause', {
  fixFirst: 'Fix this first: {problem}.',
  fixFirstFor: 'For {guests}, fix this first: {problem}.',
  serverStopped: 'Start {guest}, which serves this storage.',
  startServer: 'Start {guest}',
});
