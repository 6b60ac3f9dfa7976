// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
import { html } from './preact.js';
import { call, incomplete, lookUp, useCall } from './api.js';
import { FirstService } from './first-steps.js';
import { access, Action, Failure, mayEverywhere, Scope } from './parts.js';
import { Plot } from './plot.js';
import { silence, usePoll } from './poll.js';
import { PAUSE_MS, Problems } from './problems.js';
import { href } from './route.js';
import { bytes, count, duration, number, t } from './text.js';
import { Timeline } from './timeline.js';

const SAMPLES_PAUSE_MS = 10000;
const MIN_STEPS = 30;

function Notices({ server }) {
  const grace = number(server.startupGraceMs);
  return html`
    ${grace > 0 && html`<div class="notice" role="status"><span>${t('Startup grace: missing instances stay listed. It ends in {0} if no more clients connect.', duration(grace))}</span>
      <${Action} namespace=${null} question=${t('The instances of clients that have not reconnected yet are removed.')} run=${() => call('Operator/EndStartupGrace')}>${t('End startup grace')}<//></div>`}
    ${server.plainTextClients && html`<div class="notice" role="status">${t('These hosts still use plain text: {0}', server.plainTextClients.join(', '))}</div>`}`;
}

function Plots({ samples = [], sinceMs, untilMs, stepMs }) {
  const byTime = new Map(samples.map((sample) => [number(sample.atMs), sample]));
  // On an axis of an hour, the first minutes of a new server would be a few pixels.
  const firstMs = Math.min(number(samples[0]?.atMs ?? sinceMs), untilMs - MIN_STEPS * stepMs);
  const times = Array.from({ length: (untilMs - firstMs) / stepMs + 1 }, (each, step) => firstMs + step * stepMs);
  const plot = (title, value) => html`<${Plot} title=${title} times=${times}
    values=${times.map((time) => (byTime.has(time) ? value(byTime.get(time)) : null))} />`;
  return html`<div class="plots">
    ${plot(t('Healthy instances'), (sample) => number(sample.healthyInstances))}
    ${plot(t('Unhealthy instances'), (sample) => number(sample.unhealthyInstances))}
    ${plot(t('Clients'), (sample) => ('clients' in sample ? number(sample.clients) : null))}
    ${plot(t('Instance list changes per second'), (sample) => number(sample.changedListsPerSecond))}
  </div>`;
}

function LastHour() {
  const { data, error } = usePoll(() => call('Overview/ListSamples'), SAMPLES_PAUSE_MS);
  return html`<section class="card overview">
    <div class="head"><h2>${t('Last hour')}</h2><${Scope} namespace=${null} /></div>
    <${Failure} error=${error ?? silence(data)} />
    ${data && html`<${Plots} ...${data} />`}
  </section>`;
}

function Totals({ server }) {
  const everywhere = (path, query) => href(path, { ...query, namespace: '' });
  const unhealthy = number(server.listedInstances) - number(server.healthyInstances);
  const rejected = number(server.rejectedStreams) + number(server.rejectedConnections);
  const totals = [
    ...(access.cluster ? [[t('{0|member|members} responding', server.servers), server.servers, href('cluster')]] : []),
    [t('{0|service|services}', server.services), server.services, everywhere('services')],
    [t('{0|healthy instance|healthy instances}', server.healthyInstances), server.healthyInstances],
    [t('{0|unhealthy instance|unhealthy instances}', unhealthy), unhealthy, everywhere('services', { problems: 'yes' })],
    [t('{0|suspended eviction|suspended evictions}', server.heldRemovals), server.heldRemovals, everywhere('held')],
    [t('{0|client|clients}', server.clients), server.clients, everywhere('clients')],
    [t('{0|subscription|subscriptions}', server.subscriptions), server.subscriptions],
    [t('{0|connection|connections}', server.connections), server.connections],
    [t('{0|rejected command|rejected commands}', server.rejectedCommands), server.rejectedCommands],
    [t('{0|rejected connection|rejected connections}', rejected), rejected],
    [t('{0|slow consumer disconnected|slow consumers disconnected}', server.slowConsumers), server.slowConsumers],
  ];
  return html`<section class="card overview">
    <div class="head"><h2>${t('Totals')}</h2><${Scope} namespace=${null} /></div>
    <${Failure} error=${silence(server) ?? incomplete(server)} />
    <ul class="totals">${totals.map(([title, value, link]) => html`<li><strong>${count(value)}</strong>
      ${' '}${link ? html`<a href=${link}>${title}</a>` : title}</li>`)}</ul>
  </section>`;
}

export function Overview() {
  const isOperator = mayEverywhere('operate');
  const request = { allServers: true, problemReport: true };
  const polled = usePoll(async () => (isOperator ? call('Operator/GetServer', request) : {}), PAUSE_MS);
  const server = isOperator && polled.data;
  const { data: any } = useCall('Registry/Search', { pageSize: 1 }, 'change', lookUp);
  return html`<div class="head"><h1>${t('Overview')}</h1>
      ${server && html`<span class="soft">${t('Version {0}, running for {1}, {2} used by the registry', server.version, duration(server.uptimeMs), bytes(server.registryBytes))}</span>`}</div>
    ${server && html`<${Notices} server=${server} />`}
    <${Problems} server=${polled} />
    ${any && !any.total && html`<section class="card"><${FirstService} /></section>`}
    <${Timeline} />
    ${isOperator && html`<${LastHour} />`}
    ${server && html`<${Totals} server=${server} />`}`;
}
