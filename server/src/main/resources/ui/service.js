// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// The page of one service: its health, and tabs for the rest.
import { html } from './preact.js';
import { useCall } from './api.js';
import { Consumers } from './consumers.js';
import { ServiceGraph } from './graph.js';
import { disabledBadge, healthBadge, healthBar, useDisabled } from './health.js';
import { Instances, ReadOnlyInstances } from './instances.js';
import { Failure, may } from './parts.js';
import { href } from './route.js';
import { Changes } from './service-changes.js';
import { ServiceConfigs } from './service-configs.js';
import { ServiceSettings } from './service-settings.js';
import { Tabs } from './tabs.js';
import { count, revisionText, t } from './text.js';
import { Timeline } from './timeline.js';

const Notices = ({ summary }) => [
  summary.selfPreservation && html`
    <span>${t('Many instances were lost at once. Self-preservation keeps some of them listed.')}</span>
    <a href=${href('held')}>${t('Decide')}</a>`,
  summary.protected && t('So few instances are healthy that consumers get the unhealthy ones, too.'),
  summary.inheritedFrom && t('Consumers get the instances of the namespace {0}.', summary.inheritedFrom),
].filter(Boolean).map((notice) => html`<div class="notice" role="status">${notice}</div>`);

export const Service = ({ service }) => (may('read', { ...service, name: service.name ?? '' })
  ? html`<${ReadableService} service=${service} />`
  : html`<h1>${service.name}</h1><${Failure} error=${{ message: t('You may not read this service.') }} />`);

function ReadableService({ service }) {
  const { data, error, reload } = useCall('Registry/GetService', { service }, 'tick');
  // A service without instances may have subscribers and changes.
  const isMissing = error?.code === 'not_found';
  const summary = isMissing ? undefined : data;
  const isOperator = may('operate', service);
  const { namespace, group, name } = service;
  const search = { namespace, group, text: name?.split(/\s/)[0].slice(0, 256), pageSize: 1000 };
  const disabled = useDisabled(isOperator && summary ? search : null)(service);
  const of = (Content) => () => html`<${Content} key=${JSON.stringify(service)} service=${service} />`;
  const settings = () => (summary
    ? html`<${ServiceSettings} summary=${summary} reload=${reload} />`
    : isMissing && html`<p class="card soft">${t('There is no such service.')}</p>`);
  const changes = () => html`<div class="spaced">${of(Timeline)()}${isOperator && html`<${Changes} service=${service} />`}</div>`;
  const tabs = [
    ['instances', t('Instances'), of(isOperator ? Instances : ReadOnlyInstances)],
    isOperator && ['consumers', t('Consumers'), of(Consumers)],
    ['dependencies', t('Dependencies'), of(ServiceGraph)],
    ['configs', t('Configurations'), of(ServiceConfigs)],
    ['changes', t('Recent changes'), changes],
    isOperator && ['settings', t('Settings'), settings],
  ];
  return html`<div class="head">
      <div class="service-title"><h1>${service.name}</h1>${summary && html`${healthBadge(summary)}${disabledBadge(disabled)}
        <span>${t('{0} of {1} enabled {1|instance|instances} healthy', count(summary.healthyInstances), count(summary.instances))}
          ${healthBar(summary, disabled)}</span>`}</div>
      <span class="soft">${t('Group {0}, namespace {1}', service.group, service.namespace)}
        ${summary && ` · ${t('Revision')}\u00a0${revisionText(summary.revision)}`}</span></div>
    <${Failure} error=${!isMissing && error} />
    ${summary && html`<${Notices} summary=${summary} />`}
    <${Tabs} label=${t('Service')} tabs=${tabs.filter(Boolean)} />`;
}
