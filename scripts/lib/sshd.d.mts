export const sshdDir: string;
export function findSshd(): string | undefined;
export function setUpSshd(): Promise<void>;
