import { defineMessages } from '../base/messageCatalog.ts';

/** Problems in the aggregator's configuration file. */
export const configFileMessages = defineMessages('configFile', {
  syntaxError: 'Line {line}, column {column}: Invalid YAML or JSON ({code}).',
  tabIndent: 'Indent with spaces, not tabs.',
  duplicateKey: 'This key appears twice.',
  missingCharacter: 'A quote, bracket or comma is missing.',
  badIndent: 'The indentation does not match the surrounding lines.',
  badIndentOrUnquotedValue: 'Check the indentation, and put quotes around values that contain ": ".',
  missingColon: 'A colon is missing, or the line is not indented with spaces.',
  unresolvedAliases: 'The YAML aliases in the file cannot be resolved.',
  notUtf8: '{path}: Contains a character that is not valid UTF-8. Save the file as UTF-8.',
  unknownKey: '{path}: Unknown key.',
  missingValue: '{path}: Missing value. Enter a value or remove the line.',
  missingClusters:
    'clusters: Missing or empty. List at least one cluster with a name and an address, or use [] for none.',
  secretsUnreadable:
    'secretsFile: Cannot read {file} ({code}). Check that it exists and that this user may read it.',
  invalidSecretLine: 'secretsFile: Line {line} is not in the format NAME=value.',
  variableNotSet: '{path}: Environment variable {name} is not set.',
  variableEmpty: '{path}: Environment variable {name} is empty.',
  variableNotToken: '{path}: Environment variable {name} must have the format user@realm!tokenid=secret.',
  variableNotUrl: '{path}: Environment variable {name} must be a URL that starts with http:// or https://.',
  ntfyTopicMissing: '{path}: The URL must end with the topic, as in https://ntfy.example.net/proxmox.',
  variableTooShort: '{path}: Environment variable {name} must be at least 32 characters long.',
});
