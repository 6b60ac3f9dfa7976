// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The two clients for configurations, with the same four calls.
import nacos from 'nacos';
import rust from 'nacos-sdk-rust-binding-node';
import urllib from 'urllib';

export const GROUP = 'DEFAULT_GROUP';

/** For the npm client, whose default timeout is too short for a busy machine. */
export const httpclient = { request: (url, options) => urllib.request(url, { ...options, timeout: 60000 }) };

function npmClient(serverAddr, username, password, tls) {
  const client = new nacos.NacosConfigClient({
    serverAddr, httpclient, requestTimeout: 60000, username, password, ssl: tls === 'tls',
  });
  return {
    get: (id) => client.getConfig(id, GROUP),
    publish: (id, content) => client.publishSingle(id, GROUP, content),
    remove: (id) => client.remove(id, GROUP),
    listen: (id, onContent) => client.subscribe({ dataId: id, group: GROUP }, onContent),
  };
}

function nullIfMissing(error) {
  if (!/config not found/i.test(error.message)) throw error;
  return null;
}

function rustClient(serverAddr, username, password) {
  const client = new rust.NacosConfigClient({ serverAddr, namespace: '', username, password });
  return {
    get: (id) => client.getConfig(id, GROUP).catch(nullIfMissing),
    publish: (id, content) => client.publishConfig(id, GROUP, content),
    remove: (id) => client.removeConfig(id, GROUP),
    listen: (id, onContent) => client.addListener(id, GROUP, (error, config) => onContent(error ? String(error) : config.content)),
  };
}

export const configClients = { npm: npmClient, rust: rustClient };
