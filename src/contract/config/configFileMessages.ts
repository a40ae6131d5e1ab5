import { defineMessages } from '../../base/messageCatalog.ts';

/** Problems in the aggregator's configuration file. */
export const configFileMessages = defineMessages('configFile', {
  notUtf8: '{path}: Contains a character that is not valid UTF-8. Save the file as UTF-8.',
  unknownKey: '{path}: Unknown key.',
  atPosition: 'Line {line}, column {column}: {problem}',
  missingValue: 'Missing value. Enter a value or remove the line.',
  required: 'This setting is required.',
  invalidValue: 'This value is not valid.',
  quotedNumber: 'Must be a number. Remove the quotes around it.',
  quotedBoolean: 'Must be true or false. Remove the quotes around it.',
  unquotedText: 'Must be text. Put the value in quotes.',
  expectedText: 'Must be a single text value.',
  expectedNumber: 'Must be a number, without a unit or thousands separators.',
  expectedInteger: 'Must be a whole number.',
  expectedBoolean: 'Must be true or false.',
  expectedList: 'Must be a list, such as [a, b].',
  expectedMapping: 'Must be a mapping of keys to values.',
  expectedChoice: 'Must be one of: {values}.',
  expectedUrl: 'Must be a URL, such as https://host.example.net.',
  tooSmall: 'Must be at least {limit}.',
  tooBig: 'Must be at most {limit}.',
  tooShort: 'Must have at least {limit} {limit:character|characters}.',
  tooLong: 'Must have at most {limit} {limit:character|characters}.',
  tooFewEntries: 'Must have at least {limit} {limit:entry|entries}.',
  tooManyEntries: 'Must have at most {limit} {limit:entry|entries}.',
  missingClusters:
    'clusters: Missing or empty. List at least one cluster with a name and an address, or use [] for none.',
  secretsUnreadable:
    'secretsFile: Cannot read {file} ({code}). Check that it exists and that this user can read it.',
  tlsKeyMismatch: 'tls: the key in keyFile does not belong to the first certificate in certFile',
  tlsFilesUnusable:
    'tls: cannot load the certificate ({code}). certFile and keyFile must be readable PEM files, and the key must not have a passphrase.',
  caFileUnusable: '{path}: {file} cannot be read or contains no certificate.',
  invalidSecretLine: 'secretsFile: Line {line} is not in the format NAME=value.',
  variableNotSet: '{path}: Environment variable {name} is not set.',
  notVariableName:
    '{path}: This environment variable is not set. This setting takes the name of a variable, not the secret itself.',
  variableEmpty: '{path}: Environment variable {name} is empty.',
  variableNotToken: '{path}: Environment variable {name} must have the format user@realm!tokenid=secret.',
  variableNotUrl: '{path}: Environment variable {name} must be a URL that starts with http:// or https://.',
  gotifyTokenMissing: '{path}: Gotify requires the token of an application. Set token or tokenEnv.',
  ntfyTopicMissing: '{path}: The URL must end with the topic, as in https://ntfy.example.net/proxmox.',
  variableNotPbsToken: '{path}: Environment variable {name} must have the format user@realm!tokenid:secret.',
  variableTooShort: '{path}: Environment variable {name} must be at least 32 characters long.',
});
