import { defineMessages } from '../../../base/messageCatalog.ts';

/** Texts of Set Up Notifications. */
export const channelMessages = defineMessages('channelFlow', {
  title: 'Set Up Notifications',
  selectConnection: 'Select the connection whose alarms to send',
  selectLocal: 'Select a service. Messages are sent only while the editor is open.',
  selectRemote: 'Select a service to add to the aggregator {name}',
  phoneApp: 'phone app, no account needed',
  email: 'Email',
  webhook: 'Slack, Mattermost or another webhook',
  replaces: 'replaces the current settings',
  sendTest: 'Send Test Message',
  remove: 'Remove {name}',
  skipUnreachable: 'Stop Reporting Unreachable Clusters',
  forLaptops: 'for a laptop that leaves the network',
  sendUnreachable: 'Report Unreachable Clusters',
  export: 'Export for a Server…',

  ntfyUrl:
    'Subscribe to this topic in the ntfy app, or enter your own. Anyone who knows the URL can read the messages.',
  url: 'URL of the webhook or server',
  smtpUrl: 'Mail server, as smtp://user:password@host:587 or smtps://…',
  botToken: 'Bot token from @BotFather',
  applicationToken: 'Application token',
  integrationKey: 'Integration key (Events API v2)',
  chatId: 'Chat ID',
  userKey: 'User or group key',
  from: 'Sender address',
  to: 'Recipient addresses, separated by commas',

  sending: 'Sending a test message…',
  testFailed: 'The test message to {name} failed.',
  changeSettings: 'Change Settings',
  sent: 'A test message was sent to {names}.',
  saved: 'A test message was sent. Alarms will be sent only while the editor is open.',
  noChannels: 'The aggregator has no channels.',
  removed: '{name} will no longer get messages.',
  unreachableSkipped:
    'No message will be sent while a cluster is unreachable, even if the whole cluster has failed. The editor will still show the alarm.',
  unreachableSent: 'A message will be sent when a cluster has been unreachable for a minute.',
  exported: '{file} was saved without secrets. Put them into {secretsFile} next to it.',
  exportHeader:
    '# Create a key:  proxbox-aggregator keys bootstrap --config aggregator.yaml --actor NAME\n# Start:         proxbox-aggregator --config aggregator.yaml\n# Then remove the channels in the editor, or each message will arrive twice.',
  addOnServer:
    "A test message was sent from this machine. Add these lines to the aggregator's configuration and the secrets to its secrets file, then reload it.",
  copySecrets: 'Copy Secrets',
});
