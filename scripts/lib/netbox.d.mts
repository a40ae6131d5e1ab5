export const netboxVersion: string;
export const pluginVersion: string;
export const netboxDir: string;
export function findNetBox(): string | undefined;
export function findRedis(): string | undefined;
export function netboxPackages(): string[];
export function setUpNetBox(): Promise<void>;
