/** Records the longest time between two turns of the event loop, and the most CPU time between two. */
export function watchEventLoop(): () => { readonly delayMs: number; readonly cpuMs: number } {
  const sample = () => {
    const { user, system } = process.threadCpuUsage();
    return { delayMs: performance.now(), cpuMs: (user + system) / 1_000 };
  };
  const longest = { delayMs: 0, cpuMs: 0 };
  let last = sample();
  const timer = setInterval(() => {
    const now = sample();
    for (const key of ['delayMs', 'cpuMs'] as const)
      longest[key] = Math.max(longest[key], now[key] - last[key]);
    last = now;
  }, 1);
  return () => {
    clearInterval(timer);
    return longest;
  };
}
