// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
import { html } from './preact.js';
import { useCall } from './api.js';
import { address, Badge, Failure, Pages, ServiceLink, Table, useFilter } from './parts.js';
import { namespace } from './route.js';
import { count, number, t } from './text.js';

const PAGE = 100;

const problems = { unhealthy: t('unhealthy'), disabled: t('disabled'), lost: t('lost') };

const Found = ({ instances = [], matching }) => html`${instances.map((each) => html`<div><span class="mono">${address(each.key)}</span> ${each.app} <span class="bad">${problems[each.problem]}</span></div>`)}
  ${number(matching) > instances.length && html`<span class="soft">${t('and {0} more', count(matching - instances.length))}</span>`}`;

/** The health of a service as the kind and text of its badge. */
function health({ instances = 0, healthyInstances = 0, zeroWeightInstances = 0 }) {
  if (!instances) return ['warn', t('no enabled instance')];
  if (!healthyInstances) return ['bad', t('no healthy instance')];
  if (zeroWeightInstances === healthyInstances) return ['bad', t('no calls: weight 0')];
  if (healthyInstances < instances) return ['warn', t('{0} unhealthy', count(instances - healthyInstances))];
  return zeroWeightInstances ? ['warn', t('{0} with weight 0', count(zeroWeightInstances))] : ['good', t('healthy')];
}

export function healthBadge(summary) {
  const [kind, text] = health(summary);
  return html`<span class=${kind === 'bad' ? 'health failing' : 'health'}><${Badge} kind=${kind}>${text}<//></span>`;
}

const healthyShare = (summary) => (number(summary.healthyInstances) - number(summary.zeroWeightInstances)) / (summary.instances ?? 1);

const healthBar = (summary) => html`${count(summary.healthyInstances)} / ${count(summary.instances)}
  <svg class="health-bar" aria-hidden="true">${summary.instances && html`
    <rect width="100%" height="100%" /><rect width=${`${100 * healthyShare(summary)}%`} height="100%" />`}</svg>`;

const notes = (summary) => [summary.selfPreservation && t('self-preservation'), summary.protected && t('protection threshold reached')]
  .filter(Boolean).map((note) => html` <${Badge} kind="warn">${note}<//>`);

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
    namespace: namespace(),
    group: filter.get('group'),
    pageSize: PAGE,
    after: filter.after ? serviceOf(filter.after) : undefined,
  });
  const rows = (data?.services ?? []).map((found) => ({ ...found.summary, found, key: textOf(found.summary.service) }));
  return html`<div class="head"><h1>${t('Services')}</h1>${data && html`<span class="soft" role="status">${t('Found: {0}', count(data.total))}</span>`}</div>
    <section class="card">
      <div class="row">
        <label class="wide">${t('Search')}<input type="search" value=${filter.get('search')} maxlength="256" placeholder=${t('name, IP, port, application or key=value')} onInput=${filter.set('search')} /></label>
        <label>${t('Group')}<input value=${filter.get('group')} placeholder=${t('all')} onInput=${filter.set('group')} /></label>
        <label class="inline"><input type="checkbox" checked=${filter.get('problems') !== ''} onChange=${filter.set('problems')} />${t('Only with problems')}</label>
      </div>
      <${Failure} error=${error} />
      ${data && html`<${Table} caption=${t('Services')} rows=${rows} filter=${false} paged=${data.more || filter.after}
        empty=${filter.get('problems') ? t('No matching service has a problem.') : t('There is no such service.')} columns=${[
        [t('Service'), (row) => html`<${ServiceLink} service=${row.service} /><${Found} ...${row.found} />`],
        [t('Health'), (row) => [healthBadge(row), notes(row)], '', healthyShare],
        [t('Healthy instances'), healthBar, 'number healthy', (row) => number(row.healthyInstances)],
        [t('Group'), (row) => row.service.group],
        ...namespace() ? [] : [[t('Namespace'), (row) => row.service.namespace]],
      ]} />`}
      <${Pages} ...${filter.pages(data?.more && rows[rows.length - 1].key)} />
    </section>`;
}
