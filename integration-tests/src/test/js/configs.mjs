// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Executes each line of its input as a command and prints the result, and every received content.
// Arguments: "npm" or "rust" for the client, the addresses of the servers, and with a user their name and password and
// whether to use TLS. The Rust client has no TLS.
import { createInterface } from 'node:readline';
import { configClients } from './config-clients.mjs';

const [kind, ...settings] = process.argv.slice(2);
const client = configClients[kind](...settings);
const commands = {
  get: async (id) => `got ${id}=${await client.get(id)}`,
  async publish(id, content) {
    if (!(await client.publish(id, content))) throw new Error('not published');
    return `published ${id}=${content}`;
  },
  async remove(id) {
    await client.remove(id);
    return `removed ${id}`;
  },
  async listen(id) {
    await client.listen(id, (content) => console.log(`received ${id}=${content}`));
    return `listening ${id}`;
  },
};

for await (const line of createInterface({ input: process.stdin })) {
  const [command, ...words] = line.split(' ');
  console.log(await commands[command](...words).catch((error) => `failed ${line}: ${error}`));
}
process.exit(0);
