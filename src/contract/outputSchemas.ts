import type * as z from 'zod';

/** Records the output schemas of zod transforms for the OpenAPI document, because zod cannot infer them at runtime. */

const outputSchemas = new WeakMap<object, z.ZodType>();

/** Declares what a transform returns. Parsing does not use `output`. */
export function withOutputSchema<Schema extends z.ZodType>(
  schema: Schema,
  output: z.ZodType<z.output<Schema>>,
): Schema {
  outputSchemas.set(schema, output);
  return schema;
}

/** Returns the schema that {@link withOutputSchema} declared for a transform, if any. */
export function outputSchemaOf(schema: object): z.ZodType | undefined {
  return outputSchemas.get(schema);
}
