// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
import { html, useEffect, useRef, useState } from './preact.js';
import { call, incomplete, useCall } from './api.js';
import { access, Action, Failure, Plot } from './parts.js';
import { Members } from './server.js';
import { bytes, count, duration, number, t } from './text.js';

/** Five minutes. */
const MAX_POINTS = 300;

/** Rates per second of counters that the server sends every second, as points of plots. */
function useRates(data, names) {
  const last = useRef(null);
  const [points, setPoints] = useState(names.map(() => []));
  useEffect(() => {
    if (!data) return;
    const at = Date.now() / 1000;
    const before = last.current;
    last.current = { at, data };
    if (!before || at - before.at < 0.5 || data.epoch !== before.data.epoch || data.servers !== before.data.servers) return;
    setPoints((old) => names.map((name, index) => {
      const rate = (number(data[name]) - number(before.data[name])) / (at - before.at);
      return [...old[index], [at, Math.max(0, rate)]].slice(-MAX_POINTS);
    }));
  }, [data]);
  return points;
}

function Notices({ server }) {
  const held = number(server.heldRemovals);
  const grace = number(server.startupGraceMs);
  return html`
    ${grace > 0 && html`<div class="notice" role="status"><span>${t('Startup grace: missing instances stay listed. It ends in {0} if no more clients connect.', duration(grace))}</span>
      <${Action} question=${t('Instances whose applications have not returned yet are removed.')} run=${() => call('Operator/EndStartupGrace')}>${t('End startup grace')}<//></div>`}
    ${server.plainTextClients && html`<div class="notice" role="status">${t('These hosts still use plain text: {0}', server.plainTextClients.join(', '))}</div>`}
    ${held > 0 && html`<div class="notice" role="status"><span>${t('Self-preservation has suspended the eviction of {0} instances.', count(held))}</span>
      <a href="#/held">${t('Decide')}</a></div>`}`;
}

function DurableNotice() {
  const { data } = useCall('Operator/ListMembers', {}, 'tick');
  const problem = data?.durableLog?.problem;
  return problem && html`<div class="notice" role="status"><span>${t('Durable data: {0}', problem)}</span></div>`;
}

export function Overview() {
  const { data: server, error } = useCall('Operator/GetServer', { allServers: true }, 'tick');
  const [changes, heartbeats] = useRates(server, ['publishedLists', 'heartbeats']);
  if (!server) return html`<h1>${t('Overview')}</h1><${Failure} error=${error} />`;
  const tiles = [
    [t('services'), server.services, '#/services'],
    [t('healthy instances'), server.healthyInstances],
    [t('unhealthy instances'), number(server.listedInstances) - number(server.healthyInstances), '#/services?problems=yes'],
    [t('clients'), server.clients, '#/clients'],
    [t('subscriptions'), server.subscriptions],
    [t('connections'), server.connections],
    [t('rejected commands'), server.rejectedCommands],
    [t('rejected connections'), number(server.rejectedStreams) + number(server.rejectedConnections)],
    [t('slow consumers disconnected'), server.slowConsumers],
  ];
  return html`<div class="head"><h1>${t('Overview')}</h1>
      <span class="soft">${t('Version {0}, running for {1}, {2} used by the registry', server.version, duration(server.uptimeMs), bytes(server.registryBytes))}</span></div>
    <${Failure} error=${error ?? incomplete(server)} />
    <${Notices} server=${server} />
    <${DurableNotice} />
    <div class="tiles">${tiles.map(([title, value, href]) => html`<${href ? 'a' : 'div'} class="tile" href=${href}><strong>${count(value)}</strong><span>${title}</span><//>`)}</div>
    <div class="plots">
      <${Plot} title=${t('Changed lists per second')} points=${changes} />
      <${Plot} title=${t('Heartbeats per second')} points=${heartbeats} />
    </div>
    ${access.cluster && html`<${Members} />`}`;
}
