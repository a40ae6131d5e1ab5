/** The kind of database that holds the store. */
export type Dialect = 'sqlite' | 'postgres';
