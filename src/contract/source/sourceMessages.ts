import { defineMessages } from '../../base/messageCatalog.ts';

/** Problems in the syntax of a YAML or JSON file. */
export const sourceMessages = defineMessages('source', {
  tooLong: 'The document has {length} characters, but the limit is {max}. Split it into several files.',
  tooDeep: 'The document is nested more than {max} levels deep. Check its brackets and indentation.',
  tooManyKeys: 'This map has more than {max} keys. Check that each entry of a list starts with a hyphen.',
  tooManyItems:
    'The lists and maps of the document have more than {max} items in total. Split it into several files.',
  tooManyAliases: 'Aliases (*name) expand to more than {max} nodes. Replace some of them with their values.',
  unparsable: 'The document could not be parsed.',
  duplicateKey: 'Duplicate key "{key}". Remove one of the entries.',
  multipleDocuments: 'A file can contain only one document. Move the content after "---" to a separate file.',
  tabIndentation: 'This line is indented with a tab. YAML allows only spaces.',
  circularAlias: 'Alias *{name} refers to a node that contains it.',
  undefinedAnchor: 'Anchor &{name} is not defined before this alias.',
  invalidJson: 'Invalid JSON.',
});
