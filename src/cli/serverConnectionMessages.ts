import { defineMessages } from '../base/messageCatalog.ts';

/** Options and errors of the commands that connect to a running aggregator. */
export const serverConnectionMessages = defineMessages('cliServer', {
  urlOption: 'address of a running aggregator, such as http://127.0.0.1:8800',
  keyFileOption: 'file containing the API key for --url (default: the {variable} environment variable)',
  caFileOption: 'PEM file containing the CAs to trust for --url',
  invalidUrl: '--url must be a URL such as http://127.0.0.1:8800.',
  keyRequired:
    '--url requires an API key. Set {variable}, or use --key-file with a file that contains only the key.',
  unreachable:
    'Cannot connect to {server} ({reason}). Check the address and make sure the aggregator is running.',
  rejected: "{server} responded with HTTP {status} ({reason}). Check the API key and the aggregator's log.",
  noReason: 'no reason given',
  invalidReply:
    'The response from {server} could not be parsed. Check the address, or upgrade this command-line tool.',
});
