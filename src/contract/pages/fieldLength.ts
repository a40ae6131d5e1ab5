/**
 * The longest value of an input, which is enough for an RSA public key. It has its own file, because pages must not load
 * the schemas.
 */
export const maxFieldLength = 4_000;
