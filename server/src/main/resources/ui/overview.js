// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
import { html } from './preact.js';
import { call } from './api.js';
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
      <${Action} namespace=${null} question=${t('Instances whose applications have not returned yet are removed.')} run=${() => call('Operator/EndStartupGrace')}>${t('End startup grace')}<//></div>`}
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
    ${plot(t('Changed lists per second'), (sample) => number(sample.changedListsPerSecond))}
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
  const totals = [
    ...(access.cluster ? [[t('members answering'), server.servers, href('cluster')]] : []),
    [t('services'), server.services, everywhere('services')],
    [t('healthy instances'), server.healthyInstances],
    [t('unhealthy instances'), number(server.listedInstances) - number(server.healthyInstances), everywhere('services', { problems: 'yes' })],
    [t('suspended evictions'), server.heldRemovals, everywhere('held')],
    [t('clients'), server.clients, everywhere('clients')],
    [t('subscriptions'), server.subscriptions],
    [t('connections'), server.connections],
    [t('rejected commands'), server.rejectedCommands],
    [t('rejected connections'), number(server.rejectedStreams) + number(server.rejectedConnections)],
    [t('slow consumers disconnected'), server.slowConsumers],
  ];
  return html`<section class="card overview">
    <div class="head"><h2>${t('Totals')}</h2><${Scope} namespace=${null} /></div>
    <ul class="totals">${totals.map(([title, value, link]) => html`<li><strong>${count(value)}</strong>
      ${' '}${link ? html`<a href=${link}>${title}</a>` : title}</li>`)}</ul>
  </section>`;
}

export function Overview() {
  const isOperator = mayEverywhere('operate');
  const request = { allServers: true, problemReport: true };
  const polled = usePoll(async () => (isOperator ? call('Operator/GetServer', request) : {}), PAUSE_MS);
  const server = isOperator && polled.data;
  return html`<div class="head"><h1>${t('Overview')}</h1>
      ${server && html`<span class="soft">${t('Version {0}, running for {1}, {2} used by the registry', server.version, duration(server.uptimeMs), bytes(server.registryBytes))}</span>`}</div>
    ${server && html`<${Notices} server=${server} />`}
    <${Problems} server=${polled} />
    <${Timeline} />
    ${isOperator && html`<${LastHour} />`}
    ${server && html`<${Totals} server=${server} />`}`;
}
