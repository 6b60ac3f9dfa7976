// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Runs several applications with eureka-js-client. EurekaProgram.java describes its argument and its commands.
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { Eureka } from 'eureka-js-client';

const { hostname, port, pathname, username, password } = new URL(process.argv[2]);
const auth = username ? { user: username, password } : undefined;
const call = (client, method) => promisify(client[method]).call(client);

function newClient(settings, more) {
  return new Eureka({
    eureka: {
      host: hostname,
      port,
      servicePath: pathname === '/' ? undefined : `${pathname}apps/`,
      // By default, a client on Amazon would call the metadata service of EC2.
      fetchMetadata: false,
      ...settings,
    },
    requestMiddleware: (request, done) => done({ ...request, auth }),
    logger: { debug() {}, info() {}, warn() {}, error: console.log },
    ...more,
  });
}

const providers = new Map();
const consumer = newClient({ registerWithEureka: false });
const unfilteredConsumer = newClient({ registerWithEureka: false, filterUpInstances: false });
const deltaConsumer = newClient({ registerWithEureka: false }, { shouldUseDelta: true });

function identity(id, dataCenter) {
  if (dataCenter === 'Amazon') {
    const metadata = { 'instance-id': id };
    return { dataCenterInfo: { '@class': 'com.netflix.appinfo.AmazonInfo', name: dataCenter, metadata } };
  }
  const dataCenterInfo = { '@class': 'com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo', name: 'MyOwn' };
  return { instanceId: id, dataCenterInfo };
}

async function start(id, app, ...words) {
  const options = Object.fromEntries(words.map((word) => word.split('=')));
  const { ip, host, port, secure, vip = app, beat, lease, dataCenter, ...metadata } = options;
  const instance = {
    ...identity(id, dataCenter),
    app,
    hostName: host,
    ipAddr: ip,
    port: { $: Number(port), '@enabled': true },
    securePort: { $: Number(secure ?? 443), '@enabled': secure !== undefined },
    vipAddress: vip,
    secureVipAddress: app,
    homePageUrl: `http://${host}:${port}/`,
    statusPageUrl: `http://${host}:${port}/info`,
    healthCheckUrl: `http://${host}:${port}/health`,
    leaseInfo: { renewalIntervalInSecs: Number(beat), durationInSecs: Number(lease) },
    metadata: { 'management.port': port, ...metadata },
  };
  providers.set(id, newClient({ fetchRegistry: false, heartbeatInterval: beat * 1000 }, { instance }));
  await call(providers.get(id), 'start');
}

const nextHeartbeat = (provider) =>
  Promise.race(['heartbeat', 'registered'].map((event) => once(provider, event).then(() => event)));

// A heartbeat that arrives after the cancellation gets 404, and the client would register the stopped instance again.
function silence(id) {
  clearInterval(providers.get(id).heartbeat);
  providers.get(id).register = () => {};
}

async function stop(id) {
  silence(id);
  await call(providers.get(id), 'stop');
}

async function poll(client, name) {
  await call(client, 'fetchRegistry');
  return { byApp: client.getInstancesByAppId(name), byVip: client.getInstancesByVipAddress(name) };
}

const idOf = (instance) => instance.instanceId ?? instance.dataCenterInfo.metadata['instance-id'];
const statuses = (instances) => instances.map((each) => `${idOf(each)}=${each.status}`).sort().join();
const urls = (instances) => instances.map((each) => `http://${each.hostName}:${each.port.$}`).sort().join();

function fields(instance) {
  const values = {
    app: instance.app,
    host: instance.hostName,
    ip: instance.ipAddr,
    port: `${instance.port.$}/${instance.port['@enabled']}`,
    secure: `${instance.securePort.$}/${instance.securePort['@enabled']}`,
    vip: instance.vipAddress,
    svip: instance.secureVipAddress,
    override: instance.overriddenStatus,
    beat: instance.leaseInfo.renewalIntervalInSecs,
    lease: instance.leaseInfo.durationInSecs,
    hasLeaseTimes: instance.leaseInfo.registrationTimestamp > 0,
    dataCenter: instance.dataCenterInfo.name,
    home: instance.homePageUrl,
    statusPage: instance.statusPageUrl,
    health: instance.healthCheckUrl,
  };
  const metadata = Object.entries(instance.metadata).map(([key, value]) => [`metadata.${key}`, value]);
  return [...Object.entries(values), ...metadata].map((pair) => pair.join('=')).join(' ');
}

const commands = {
  start,
  stop,
  discard: stop,
  silence,
  heartbeat: (id) => nextHeartbeat(providers.get(id)),
  cached: async (name) => statuses((await poll(unfilteredConsumer, name)).byApp),
  calls: async (name) => urls((await poll(consumer, name)).byVip),
  async fields(name, id) {
    const { byApp } = await poll(unfilteredConsumer, name);
    return byApp.filter((each) => idOf(each) === id).map(fields).join();
  },
  async delta(name) {
    const { byApp, byVip } = await poll(deltaConsumer, name);
    return [...new Set([statuses(byApp), statuses(byVip)])].join(', but by VIP address ');
  },
};

console.log('STARTED');
for await (const line of createInterface({ input: process.stdin })) {
  const [command, ...values] = line.split(' ');
  try {
    console.log(`done ${line}=${(await commands[command](...values)) ?? ''}`);
  } catch (failure) {
    console.log(`failed ${line}: ${failure}`);
  }
}
process.exit();
