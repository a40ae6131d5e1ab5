/** Version of this product, as `GET /version` and `--version` answer. A unit test keeps it equal to package.json. */
export const productVersion = '0.3.0';
