// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
import { html } from './preact.js';
import { useCall } from './api.js';
import { address, Failure, NamespaceField, Pages, ServiceLink, Table, useFilter } from './parts.js';
import { count, number, t } from './text.js';

const PAGE = 100;

const problems = { unhealthy: t('unhealthy'), disabled: t('disabled'), lost: t('lost') };

const Found = ({ instances = [], matching }) => html`${instances.map((each) => html`<div><span class="mono">${address(each.key)}</span> ${each.app} <span class="bad">${problems[each.problem]}</span></div>`)}
  ${number(matching) > instances.length && html`<span class="soft">${t('and {0} more', count(matching - instances.length))}</span>`}`;

/** A service as one text, and back. */
const textOf = ({ namespace, group, name }) => [namespace, group, name].map(encodeURIComponent).join('/');
const serviceOf = (text) => {
  const [namespace, group, name] = text.split('/').map(decodeURIComponent);
  return { namespace, group, name };
};

export function Services() {
  const filter = useFilter();
  const { data, error } = useCall('Registry/Search', {
    text: filter.get('search'),
    problems: filter.get('problems') !== '',
    namespace: filter.get('namespace'),
    group: filter.get('group'),
    pageSize: PAGE,
    after: filter.after ? serviceOf(filter.after) : undefined,
  });
  const rows = (data?.services ?? []).map((found) => ({ ...found.summary, found, key: textOf(found.summary.service) }));
  return html`<div class="head"><h1>${t('Services')}</h1>${data && html`<span class="soft" role="status">${t('Found: {0}', count(data.total))}</span>`}</div>
    <section class="card">
      <div class="row">
        <label class="wide">${t('Search')}<input type="search" value=${filter.get('search')} maxlength="256" placeholder=${t('name, IP, port, application or key=value')} onInput=${filter.set('search')} /></label>
        <${NamespaceField} value=${filter.get('namespace')} onChange=${filter.set('namespace')} />
        <label>${t('Group')}<input value=${filter.get('group')} placeholder=${t('all')} onInput=${filter.set('group')} /></label>
        <label class="inline"><input type="checkbox" checked=${filter.get('problems') !== ''} onChange=${filter.set('problems')} />${t('Only with problems')}</label>
      </div>
      <${Failure} error=${error} />
      ${data && html`<${Table} caption=${t('Services')} rows=${rows} empty=${t('There is no such service.')} columns=${[
        [t('Service'), (row) => html`<${ServiceLink} service=${row.service} /><${Found} ...${row.found} />`],
        [t('Group'), (row) => row.service.group],
        [t('Namespace'), (row) => row.service.namespace],
        [t('Instances'), (row) => count(row.instances), 'number'],
        [t('Healthy'), (row) => html`<span class=${number(row.healthyInstances) < number(row.instances) ? 'bad' : ''}>${count(row.healthyInstances)}</span>`, 'number'],
        [t('State'), (row) => [row.selfPreservation && t('self-preservation'), row.protected && t('protection threshold reached')].filter(Boolean).join(', ')],
      ]} />`}
      <${Pages} ...${filter.pages(data?.more && rows[rows.length - 1].key)} />
    </section>`;
}
