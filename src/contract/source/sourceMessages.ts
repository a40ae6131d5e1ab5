import { defineMessages } from '../../base/messageCatalog.ts';

/** Problems in the syntax of a YAML or JSON file. None quotes a value, which may be a secret. */
export const sourceMessages = defineMessages('source', {
  tooLong: 'The file has {length} characters, but the limit is {max}. Split a document into several files.',
  tooDeep: 'The file is nested more than {max} levels deep. Check its brackets and indentation.',
  tooManyKeys: 'This map has more than {max} keys. Check that each entry of a list starts with a hyphen.',
  tooManyItems:
    'The lists and maps of the file have more than {max} items in total. Split a document into several files.',
  tooManyAliases: 'Aliases (*name) expand to more than {max} nodes. Replace some of them with their values.',
  unparsable: 'The file could not be parsed. Check that each merge key (<<) refers to a map.',
  duplicateKey: 'Duplicate key "{key}". Remove one of the entries.',
  multipleDocuments: 'A file can contain only one document. Move the content after "---" to a separate file.',
  tabIndentation: 'This line is indented with a tab. YAML allows only spaces.',
  circularAlias: 'This alias refers to a node that contains it.',
  undefinedAnchor:
    'This alias has no anchor before it. If it is a text that starts with *, put it in quotes.',
  missingCharacter: 'A quote, bracket, colon or comma is missing.',
  badIndent: 'The indentation does not match the surrounding lines, or a bracket is not closed.',
  badIndentOrUnquotedValue: 'Check the indentation, and put quotes around values that contain ": ".',
  missingColon: 'A colon is missing, or the line is not indented with spaces.',
  badStart: 'A value that starts with this character needs quotes.',
  badEscape: 'In double quotes, a backslash starts an escape sequence. Use single quotes, or write it twice.',
  unexpectedText: 'This text is not valid here. Check the indentation, the brackets and the quotes.',
  invalidJson: 'Invalid JSON.',
});
