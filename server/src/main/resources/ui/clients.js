// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
import { html } from './preact.js';
import { incomplete, useCall } from './api.js';
import { address, Badge, Failure, Scope, ServiceLink, Table, useFilter } from './parts.js';
import { href, namespace } from './route.js';
import { clock, count, duration, revisionText, t } from './text.js';

const PAGE = 100;

const clientAddress = (client) => (client.reportedIp ? t('{0} via {1}', client.reportedIp, client.address) : client.address);

export function Clients() {
  const filter = useFilter(PAGE);
  const text = filter.get('filter');
  const search = { text, onInput: (value) => filter.set('filter')({ target: { value } }) };
  const { data, error, request } = useCall('Operator/ListClients', { namespace: namespace() || undefined, text: text || undefined, pageSize: filter.pageSize, pageToken: filter.after, allServers: true }, 'tick');
  const rows = (data?.clients ?? []).map((client) => ({ ...client, key: `${client.clientId} ${client.server}` }));
  return html`<div class="head"><h1>${t('Clients')}</h1></div><section class="card"><${Failure} error=${error ?? incomplete(data)} />
    ${data && namespace()
      && html`<p class="soft">${t('These clients register or subscribe to services in {0}. Their counts cover all namespaces.', namespace())}</p>`}
    ${data && html`<${Table} caption=${t('Clients')} ...${filter.paging(data.nextPageToken, request)} search=${search} rows=${rows} empty=${t('There is no client.')} columns=${[
      [t('Client'), (row) => html`<a class="mono" href=${href(`client/${encodeURIComponent(row.clientId)}`)}>${row.clientId}</a>`],
      [t('Address'), (row) => html`<span class="mono">${clientAddress(row)}</span>`],
      [t('Application'), (row) => row.app],
      [t('Protocol'), (row) => row.protocol],
      [t('Library'), (row) => row.sdk],
      [t('Server'), (row) => (row.protocol === 'persistent' ? t('all') : row.server ?? t('this server'))],
      [t('Instances'), (row) => count(row.registrations), 'number'],
      [t('Subscriptions'), (row) => count(row.subscriptions), 'number'],
      [t('Last message'), (row) => (row.disconnectedForMs ? html`<span class="bad">${t('connection lost {0} ago', duration(row.disconnectedForMs))}</span>` : t('{0} ago', duration(row.idleMs))), '', (row) => row.disconnectedForMs ?? row.idleMs ?? 0],
    ]} />`}</section>`;
}

export function Client({ path }) {
  const { data, error } = useCall('Operator/GetClient', { clientId: path[0], allServers: true }, 'tick');
  const client = data?.client ?? {};
  const registrations = (data?.registrations ?? []).map((each) => ({ ...each, key: JSON.stringify(each) }));
  const subscriptions = (data?.subscriptions ?? []).map((each, index) => ({ ...each, key: index }));
  return html`<div class="head"><h1>${path[0]}</h1><${Scope} namespace="" /></div><${Failure} error=${error} />
    ${data && html`<section class="card"><dl>
        <dt>${t('Address')}</dt><dd>${clientAddress(client)}</dd>
        <dt>${t('Application')}</dt><dd>${client.app || '-'}</dd>
        <dt>${t('Library')}</dt><dd>${client.sdk || '-'}</dd>
        <dt>${t('Protocol')}</dt><dd>${client.protocol}</dd>
        <dt>${t('Server')}</dt><dd>${client.server ?? t('this server')}</dd>
        <dt>${t('Connected since')}</dt><dd>${clock(client.connectedAtMs)}</dd>
        ${Object.entries(client.labels ?? {}).map(([key, value]) => html`<dt>${key}</dt><dd>${value}</dd>`)}
      </dl></section>
      <section class="card"><h2>${t('Registered instances')}</h2><${Table} caption=${t('Registered instances')} rows=${registrations} empty=${t('None.')} columns=${[
        [t('Service'), (row) => html`<${ServiceLink} service=${row.service} />`],
        [t('Namespace'), (row) => row.service.namespace],
        [t('Address'), (row) => html`<span class="mono">${address(row.instance)}</span>`],
      ]} /></section>
      <section class="card"><h2>${t('Subscriptions')}</h2><${Table} caption=${t('Subscriptions')} rows=${subscriptions} empty=${t('None.')} columns=${[
        [t('Service'), (row) => html`<${ServiceLink} service=${row.service} />`],
        [t('Namespace'), (row) => row.service.namespace],
        [t('Sent revision'), (row) => revisionText(row.sentRevision), 'number'],
        [t('State'), (row) => (row.pending ? html`<${Badge} kind="bad">${t('slow consumer')}<//>` : t('up to date'))],
      ]} /></section>`}`;
}
