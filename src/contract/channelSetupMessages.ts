import { defineMessages } from '../base/messageCatalog.ts';

/** Why an answer about a new notification channel is invalid. */
export const channelSetupMessages = defineMessages('channelSetup', {
  invalidChannelUrl: 'The channel URL must start with https:// or http:// and must not contain spaces.',
  invalidChannelToken: 'The token or key must not be empty or contain spaces.',
  invalidChatId: 'The chat ID must be a number, such as -1001234567890, or the @name of a public channel.',
  topicMissing: 'The ntfy URL must end with the topic, as in https://ntfy.example.net/alarms.',
  invalidSmtpUrl:
    'The mail server must have the format smtp://host:port or smtp://user:password@host:port. Percent-encode special characters in the password.',
  invalidEmailAddress: 'Enter an email address such as ops@example.net.',
});
