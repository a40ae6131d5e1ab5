/** Re-exports the function that converts a plan key (`vm:prod/105`) to the name that users see (`prod/105`). */
export { keyToName as nameOfKey } from '../../netbox/matching/match.ts';
