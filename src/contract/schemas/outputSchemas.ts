import type * as z from 'zod';

/** Records the output schemas of zod transforms for the OpenAPI document, because zod cannot infer them at runtime. */

/** Keyed by definition, which the copy that `describe` returns shares with its original. */
const outputSchemas = new WeakMap<object, z.ZodType>();

/** Declares what a transform returns. Parsing does not use `output`. */
export function withOutputSchema<Schema extends z.ZodType>(
  schema: Schema,
  output: z.ZodType<z.output<Schema>>,
): Schema {
  outputSchemas.set(schema._zod.def, output);
  return schema;
}

/** Returns the schema that {@link withOutputSchema} declared for a transform, if any. */
export function outputSchemaOf(schema: z.core.$ZodType): z.ZodType | undefined {
  return outputSchemas.get(schema._zod.def);
}
