/** The build writes this module to its own file, because even unused code in the aggregator's bundle costs memory. */
export { createMcpHandler, McpServer } from '@modelcontextprotocol/server';
