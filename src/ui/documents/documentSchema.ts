import * as z from 'zod';
import { intentDocumentSchema } from '../../contract/intent/intentDocument.ts';
import { cloudInitRows } from '../../contract/intent/options/optionTable.ts';
import { intentEditorMessages } from './intentEditorMessages.ts';

/** Provides the JSON schema of intent documents. */

/** The subset of JSON Schema that completions and hovers use. */
export interface SchemaNode {
  readonly type?: string;
  readonly description?: string;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly properties?: Readonly<Record<string, SchemaNode>>;
  readonly required?: readonly string[];
  readonly items?: SchemaNode;
  readonly oneOf?: readonly SchemaNode[];
  readonly anyOf?: readonly SchemaNode[];
  readonly additionalProperties?: boolean | SchemaNode;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly minLength?: number;
  readonly maxLength?: number;
}

/**
 * Generates the JSON schema of intent documents from the contract. The editor's JSON support loads a copy from
 * `schemas`, and the YAML completions and hovers use it directly.
 */
export function intentJsonSchema(): SchemaNode & { readonly title: string } {
  const schema = z.toJSONSchema(intentDocumentSchema, {
    target: 'draft-7',
    io: 'input',
    override: ({ jsonSchema, zodSchema }) => {
      // Released schemas accept inline user data, so it is marked instead of rejected.
      if (zodSchema === cloudInitRows.user_data.schema.options[1])
        Object.assign(jsonSchema, {
          doNotSuggest: true,
          deprecationMessage: intentEditorMessages.inlineUserData(),
        });
      // The editor shows `markdownDescription` in hovers. Other tools use `description`.
      if (jsonSchema.description !== undefined) jsonSchema.markdownDescription = jsonSchema.description;
    },
  });
  schema.patternProperties = { '^x-': { description: 'Shared values for YAML anchors.' } };
  return { title: 'Proxbox intent document', ...(schema as SchemaNode) };
}
