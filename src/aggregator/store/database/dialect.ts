/** The database engine of the store. */
export type Dialect = 'sqlite' | 'postgres';
