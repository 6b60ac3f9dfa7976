// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Pages about who may do what, and who has done what.
import { html, useState } from './preact.js';
import { call, useCall } from './api.js';
import { access, Action, Failure, Form, mayEverywhere, Table } from './parts.js';
import { clock, t } from './text.js';

const grantText = ({ role, namespace, servicePrefix, configPrefix }) => t('{0} in {1}', t(role.replace('ROLE_', '').toLowerCase()), namespace)
  + (servicePrefix ? ` (${servicePrefix}*)` : '')
  + (configPrefix ? ` (${t('Configurations')}: ${configPrefix.replace(/\*?$/, '*')})` : '');

/** The role that always exists and is not in the list. */
const ADMIN = { name: 'ROLE_ADMIN', grants: [{ role: 'ROLE_OPERATE', namespace: '*' }] };

/** What a user may do by its own grants, and by each of its roles. */
const mayText = ({ grants = [], roles = [] }, known) => [
  ...grants.map(grantText),
  ...roles.map((name) => `${name}: ${(known.find((role) => role.name === name)?.grants ?? []).map(grantText).join(', ') || '-'}`),
].join('; ');

function Password() {
  const [isChanged, setChanged] = useState(false);
  const submit = async ({ oldPassword, newPassword, again }) => {
    setChanged(false);
    if (newPassword !== again) throw new Error(t('The new passwords differ.'));
    await call('Auth/ChangePassword', { user: access.user, oldPassword, newPassword });
    setChanged(true);
  };
  return html`<section class="card"><h2>${t('Your password')}</h2>
    <${Form} submit=${submit} button=${t('Change')}>
      <label>${t('Old password')}<input name="oldPassword" type="password" autocomplete="current-password" required /></label>
      <label>${t('New password')}<input name="newPassword" type="password" autocomplete="new-password" required /></label>
      <label>${t('Again')}<input name="again" type="password" autocomplete="new-password" required /></label>
    <//>${isChanged && html`<p class="good" role="status">${t('The password is changed. Log in with it.')}</p>`}</section>`;
}

function Principals() {
  const { data, error, reload } = useCall('Operator/ListPrincipals');
  const { data: roles, error: rolesError } = useCall('Operator/ListUserRoles');
  const [token, setToken] = useState('');
  const create = async ({ name, role, namespace, servicePrefix }) => {
    const created = await call('Operator/CreateToken', { name, grants: [{ role, namespace, servicePrefix }] });
    setToken(created.token);
    reload();
  };
  const remove = (name) => async () => {
    await call('Operator/DeleteToken', { name });
    reload();
  };
  const kinds = { KIND_USER: t('user'), KIND_TOKEN: t('token'), KIND_CERTIFICATE: t('certificate') };
  const rows = (data?.principals ?? []).map((each) => ({ ...each, key: each.name }));
  return html`<section class="card"><h2>${t('Users, tokens and certificates')}</h2><${Failure} error=${error ?? rolesError} />
    ${data && roles && html`<${Table} caption=${t('Users, tokens and certificates')} rows=${rows} empty=${t('The server requires no authentication.')} columns=${[
      [t('Name'), (row) => row.name],
      [t('Kind'), (row) => kinds[row.kind]],
      [t('May'), (row) => mayText(row, [ADMIN, ...(roles.roles ?? [])])],
      ['', (row) => row.kind === 'KIND_TOKEN' && html`<${Action} label=${t('Revoke {0}', row.name)} run=${remove(row.name)}>${t('Revoke')}<//>`, 'actions'],
    ]} />`}
    ${rows.length > 0 && html`<h2>${t('New token for a program')}</h2><${Form} submit=${create} button=${t('Create')}>
      <label>${t('Name')}<input name="name" required /></label>
      <label>${t('Role')}<select name="role"><option value="ROLE_READ">${t('read')}</option><option value="ROLE_WRITE">${t('write')}</option><option value="ROLE_OPERATE">${t('operate')}</option></select></label>
      <label>${t('Namespace')}<input name="namespace" defaultValue="public" required /></label>
      <label>${t('Services that begin with')}<input name="servicePrefix" placeholder=${t('all')} /></label>
    <//>`}
    ${token && html`<p role="status">${t('Copy the token now, it is shown only once:')} <code>${token}</code></p>`}</section>`;
}

export function Access() {
  return html`<div class="head"><h1>${t('Access')}</h1></div>
    ${access.user && html`<${Password} />`}
    ${mayEverywhere('operate') && html`<${Principals} />`}
    ${!access.user && html`<p class="soft">${t('The server requires no authentication: everybody who can reach it may do everything.')}</p>`}`;
}

export function Audit() {
  const { data, error } = useCall('Operator/ListAuditEvents', {}, 'tick');
  const rows = (data?.events ?? []).map((each, index) => ({ ...each, key: `${each.atMs} ${index}` }));
  return html`<div class="head"><h1>${t('Audit')}</h1></div>
    <p class="soft">${t('Recent changes by operators and refused calls on this server, at most 500 of each.')}</p>
    <section class="card"><${Failure} error=${error} />${data && html`<${Table} caption=${t('Audit')} rows=${rows} empty=${t('Nothing has happened since the start of the server.')} columns=${[
      [t('Time'), (row) => clock(row.atMs)],
      [t('Who'), (row) => row.caller],
      [t('From'), (row) => html`<span class="mono">${row.address}</span>`],
      [t('Action'), (row) => row.action],
      [t('About'), (row) => row.target],
      [t('Outcome'), (row) => html`<span class=${row.refused ? 'bad' : ''}>${row.outcome}</span>`],
    ]} />`}</section>`;
}
