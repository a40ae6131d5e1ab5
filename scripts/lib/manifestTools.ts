import * as z from 'zod';
import { queryTools } from '../../src/domain/tools/queryTools.ts';
import { toolMessages } from '../../src/domain/tools/toolMessages.ts';

/** Returns the manifest with one language model tool for each query tool. */
export function withGeneratedTools<Full extends { readonly contributes: object }>(manifest: Full): Full {
  const connection = z.string().optional().describe(toolMessages.connection());
  const languageModelTools = Object.entries(queryTools).map(([name, { title, description, input }]) => {
    const { $schema: _dialect, ...inputSchema } = z.toJSONSchema(input.extend({ connection }), {
      io: 'input',
    });
    return {
      name: `proxbox_${name}`,
      toolReferenceName: `proxbox_${name}`,
      displayName: title,
      userDescription: title,
      modelDescription: `${description} ${toolMessages.instructions()}`,
      canBeReferencedInPrompt: true,
      inputSchema,
    };
  });
  return { ...manifest, contributes: { ...manifest.contributes, languageModelTools } };
}
