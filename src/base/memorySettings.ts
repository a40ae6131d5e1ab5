/** The memory settings of a long-running aggregator. The systemd unit and the Containerfile repeat and explain them. */
export const memorySettings = {
  nodeOptions: ['--max-semi-space-size=8'],
  environment: { MALLOC_ARENA_MAX: '1', MALLOC_MMAP_THRESHOLD_: '32768' },
} as const;
