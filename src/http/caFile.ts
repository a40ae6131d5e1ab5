import { NoAuthorities, readAuthorities } from './authorities.ts';
import { HttpFailure } from './httpFailure.ts';

/** The authorities of a CA file, as PEM. @throws HttpFailure that names the file and the address it is for */
export function authoritiesOf(caFile: string, read: (path: string) => Uint8Array, address: string): string {
  try {
    return readAuthorities(read(caFile));
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? ` (${String(error.code)})` : '';
    const why = error instanceof NoAuthorities ? error.message : `cannot be read${code}`;
    throw new HttpFailure('tlsUntrusted', address, `the CA file ${caFile} ${why}`);
  }
}
