export function findSshd(): string | undefined;
export function setUpSshd(): Promise<void>;
