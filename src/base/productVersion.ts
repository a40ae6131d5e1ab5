/** The version returned by `GET /version` and `--version`. `npm version` copies it from package.json. */
export const productVersion = '0.10.0';
