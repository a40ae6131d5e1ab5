import { defineMessages } from '../../../../base/messageCatalog.ts';

/** Descriptions of valid values for disk and network options. Each completes "The option must be …". */
export const deviceOptionMessages = defineMessages('deviceOption', {
  oneOf: 'one of {values}',
  flag: '0 or 1',
  integer: 'an integer',
  integerAtLeast: 'an integer greater than or equal to {min}',
  integerBetween: 'an integer from {min} to {max}',
  number: 'a number',
  numberAtLeast: 'a number greater than or equal to {min}',
  serial: 'at most 60 URL-encoded characters',
  wwn: '0x followed by 16 hexadecimal digits',
  mountPath: 'a path without . or .. components',
  list: 'a list such as {example}',
  macAddress: 'a unicast MAC address such as BC:24:11:00:00:01',
  bridge: 'the name of a bridge',
  alphanumeric: 'at most {max} letters and digits',
  vmMtu: "an integer from 576 to 65520, or 1 to use the bridge's MTU",
  interfaceName: 'a name of at most 15 characters, such as eth0',
});
