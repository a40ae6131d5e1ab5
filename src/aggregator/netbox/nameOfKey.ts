export { nameOfKey } from '../../netbox/match.ts';
