import type * as z from 'zod';
import { configureOptionsSchema } from './configure.ts';
import { haRuleOptionsSchema } from './haSchemas.ts';
import { type OperationName, operations } from './operations.ts';
import { optionsSchema } from './optionsSchema.ts';
import { restoreOptionsSchema } from './restore.ts';
import { testRestoreOptionsSchema } from './testRestore.ts';

/** The listed operations have forms with nested or alternative options. The others are added on first use. */
const schemas: Partial<Record<OperationName, z.ZodType>> = {
  restore: restoreOptionsSchema,
  test_restore: testRestoreOptionsSchema,
  configure: configureOptionsSchema,
  create_ha_rule: haRuleOptionsSchema,
  change_ha_rule: haRuleOptionsSchema,
};

/** Returns the schema of an operation's options. */
export function operationOptionsSchema(operation: OperationName): z.ZodType {
  const { options, validate } = operations[operation];
  schemas[operation] ??= optionsSchema(options).superRefine((values, context) => {
    const message = validate?.(values) ?? null;
    if (message !== null) context.addIssue({ code: 'custom', message });
  });
  return schemas[operation];
}
