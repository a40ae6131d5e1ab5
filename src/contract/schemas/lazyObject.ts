import * as z from 'zod';

/**
 * Object schemas whose fields are created on first use. Each field takes about 1 kB, and most processes use few of them:
 * a server never parses its own replies.
 */

/** Like `z.object`. */
export function lazyObject<Shape extends z.core.$ZodShape>(
  createShape: () => Shape,
): ReturnType<typeof z.object<Shape>> {
  return create(createShape, {}) as ReturnType<typeof z.object<Shape>>;
}

/** Like `z.strictObject`. */
export function lazyStrictObject<Shape extends z.core.$ZodShape>(
  createShape: () => Shape,
): ReturnType<typeof z.strictObject<Shape>> {
  return create(createShape, { catchall: z.never() }) as ReturnType<typeof z.strictObject<Shape>>;
}

function create(
  createShape: () => z.core.$ZodShape,
  options: Pick<z.core.$ZodObjectDef, 'catchall'>,
): unknown {
  let shape: z.core.$ZodShape | undefined;
  return new z.ZodObject({
    type: 'object',
    ...options,
    get shape() {
      shape ??= createShape();
      return shape;
    },
  });
}
