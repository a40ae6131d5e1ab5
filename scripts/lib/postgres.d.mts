export function findPostgres(): string | undefined;
export function isOpenToAll(folder: string): boolean;
export function setUpPostgres(): Promise<void>;
export function unpackDebianPostgres(stagingDir: string): Promise<void>;
