import { defineMessages } from '../base/messageCatalog.ts';

/** Options and errors of the commands that connect to a running aggregator. */
export const serverConnectionMessages = defineMessages('cliServer', {
  urlOption: 'address of a running aggregator, such as http://127.0.0.1:8800 (default: PROXBOX_URL)',
  keyFileOption: 'file containing the API key for --url (default: the {variable} environment variable)',
  caFileOption: 'PEM file containing the CAs to trust for --url',
  invalidUrl: 'Set --url or PROXBOX_URL to a URL such as http://127.0.0.1:8800.',
  keyRequired:
    'An API key is required. Set {variable}, or use --key-file with a file that contains only the key.',
  unreachable:
    'Cannot connect to {server} ({reason}). Check the address and make sure the aggregator is running.',
  rejected: "{server} responded with HTTP {status} ({reason}). Check the API key and the aggregator's log.",
  notSupported:
    '{server} does not support this command. Check the address, and make sure that the aggregator is up to date and has a store.',
  reconnecting: '{reason} Retrying.',
  invalidReply:
    'The response from {server} could not be parsed. Check the address, or upgrade this command-line tool.',
});
