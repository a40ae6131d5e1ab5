export function findReceiver(
  name: 'prometheus-alertmanager' | 'promtool' | 'ntfy' | 'mailpit',
): string | undefined;
export function setUpReceivers(): Promise<void>;
