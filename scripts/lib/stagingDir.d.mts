export function createStagingDir(dir: string): string;
export function commitStagingDir(stagingDir: string, dir: string): void;
