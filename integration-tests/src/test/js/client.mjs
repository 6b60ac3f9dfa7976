// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// A program with the Nacos client "npm" or "rust", as its first argument says. ClientProgram.java describes the others and the
// commands.
import { createServer } from 'node:net';
import { createInterface } from 'node:readline';
import nacos from 'nacos';
import rust from 'nacos-sdk-rust-binding-node';
import { configClients, GROUP, httpclient } from './config-clients.mjs';

const [kind, serverAddr, username, password] = process.argv.slice(2);
const instance = (port, weight = 1) => ({ ip: '127.0.0.1', port: Number(port), weight: Number(weight) });
const text = (instances) => instances.map((each) => `${each.port}*${each.weight}`).sort().join();
const received = (name, value) => console.log(`received ${name}=${value}`);

async function npmNaming() {
  const logger = { info() {}, debug() {}, warn() {}, error() {} };
  const client = new nacos.NacosNamingClient({ logger, httpclient, serverList: serverAddr, username, password });
  client.on('error', (error) => console.log(String(error)));
  await client.ready();
  return {
    register: (service, port, weight) => client.registerInstance(service, instance(port, weight)),
    deregister: (service, port) => client.deregisterInstance(service, instance(port)),
    subscribe: async (service) => client.subscribe(service, (list) => received(service, text(list))),
    list: async (service) => text(await client.getAllInstances(service)),
  };
}

function rustNaming() {
  const client = new rust.NacosNamingClient({ serverAddr, namespace: 'public', username, password });
  return {
    register: (service, port, weight) => client.registerInstance(service, GROUP, instance(port, weight)),
    deregister: (service, port) => client.deregisterInstance(service, GROUP, instance(port)),
    subscribe: (service) => client.subscribe(service, GROUP, [], (error, list) => received(service, error ?? text(list))),
    list: async (service) => text(await client.getAllInstances(service, GROUP, [], true)),
  };
}

const configs = configClients[kind](serverAddr, username, password);
const commands = {
  ...(kind === 'npm' ? await npmNaming() : rustNaming()),
  ...configs,
  open: (port) => new Promise((done) => createServer((socket) => socket.destroy()).listen(Number(port), '127.0.0.1', done)),
  listen: async (id) => configs.listen(id, (content) => received(id, content)),
};

for await (const line of createInterface({ input: process.stdin })) {
  const [command, ...words] = line.split(' ');
  try {
    const result = await commands[command](...words);
    console.log(result === false ? `failed ${line}` : `done ${line}=${['get', 'list'].includes(command) ? (result ?? '') : ''}`);
  } catch (error) {
    console.log(`failed ${line}: ${error}`);
  }
}
process.exit(0);
