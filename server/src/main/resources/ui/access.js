// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Pages about who may do what.
import { html, useEffect, useState } from './preact.js';
import { call, useCall } from './api.js';
import { showUnconfirmed, showWarnings } from './credential-warnings.js';
import { FirstUser } from './first-steps.js';
import { access, Action, Dialog, Failure, Form, mayEverywhere, Scope, Table } from './parts.js';
import { namespace as selectedNamespace } from './route.js';
import { t } from './text.js';

const grantText = ({ role, namespace, servicePrefix, configPrefix, secrets }) => t('{0} in {1}', t(role.replace('ROLE_', '').toLowerCase()), namespace)
  + (servicePrefix ? ` (${servicePrefix.replace(/\*?$/, '*')})` : '')
  + (configPrefix ? ` (${t('Configurations')}: ${configPrefix.replace(/\*?$/, '*')})` : '')
  + (secrets ? ' + secrets' : '');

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
    await call('Auth/ChangePassword', { user: access.user, oldPassword, newPassword }).then(showWarnings, showUnconfirmed);
    setChanged(true);
  };
  return html`<section class="card"><h2>${t('Your password')}</h2>
    <${Form} submit=${submit} button=${t('Change')}>
      <label>${t('Old password')}<input name="oldPassword" type="password" autocomplete="current-password" required /></label>
      <label>${t('New password')}<input name="newPassword" type="password" autocomplete="new-password" required /></label>
      <label>${t('Repeat password')}<input name="again" type="password" autocomplete="new-password" required /></label>
    <//>${isChanged && html`<p class="good" role="status">${t('The password is changed. Log in with it.')}</p>`}
    <p class="soft">${t('After a password change, connected clients stay connected but get no new secrets. If the old password has leaked, an operator must also revoke the logins.')}</p></section>`;
}

const GrantFields = ({ namespace }) => html`
  <label>${t('Permissions')}<select name="role"><option value="ROLE_READ">${t('read')}</option><option value="ROLE_WRITE">${t('write')}</option><option value="ROLE_OPERATE">${t('operate')}</option></select></label>
  <label>${t('Namespace')}<input name="namespace" defaultValue=${namespace} placeholder=${t('* for all')} required /></label>
  <label>${t('Service prefix')}<input name="servicePrefix" placeholder=${t('all')} /></label>
  <label>${t('Or configuration prefix')}<input name="configPrefix" placeholder="DEFAULT_GROUP/shop" /></label>`;

/** The grants of a user or role, which can be added and removed before it is saved. */
function Grants({ grants, onChange }) {
  const add = (grant, form) => {
    onChange([...grants, grant]);
    form.reset();
  };
  return html`<ul class="plain">${grants.map((grant) => html`<li>${grantText(grant)}
      ${' '}<button type="button" aria-label=${t('Remove {0}', grantText(grant))} onClick=${() => onChange(grants.filter((each) => each !== grant))}>${t('Remove')}</button></li>`)}</ul>
    <${Form} secondary submit=${add} button=${t('Add a permission')}><${GrantFields} /><//>`;
}

/** The permission that is typed into the fields of a dialog but not added yet, as a list. */
function typedGrant(dialog) {
  const grant = Object.fromEntries(new FormData(dialog.querySelector('[name=servicePrefix]').form));
  if (grant.namespace) return [grant];
  if (grant.role === 'ROLE_READ' && !grant.servicePrefix && !grant.configPrefix) return [];
  throw new Error(t('Nothing was saved, because the permission in the fields above has no namespace.'));
}

const isSameSet = (one, other) => one.length === other.length && one.every((each) => other.includes(each));

/** Creates or changes a user or, without `roles` to choose from, a role. A change sends only what differs from `given`. */
function Edit({ title, given = {}, roles, onClose }) {
  const [added, setGrants] = useState(given.grants ?? []);
  const precondition = given.name ? { expectedRevision: given.revision ?? '0' } : { createOnly: true };
  const save = async ({ name, password, ...checked }, form) => {
    const grants = [...added, ...typedGrant(form.closest('dialog'))];
    const chosen = Object.values(checked);
    const keepsPermissions = isSameSet(grants, given.grants ?? []) && isSameSet(chosen, given.roles ?? []);
    if (given.name && keepsPermissions && !password) return onClose();
    const clearing = !keepsPermissions && !grants.length && !chosen.length ? { clearPermissions: true } : {};
    if (roles) {
      const permissions = keepsPermissions ? {} : { grants, roles: chosen };
      await call('Operator/SetUser', { name, password: password || undefined, ...permissions, ...clearing, ...precondition }).then(showWarnings, showUnconfirmed);
    } else {
      await call('Operator/SetUserRole', { role: { name, grants }, ...clearing, ...precondition });
    }
    return onClose();
  };
  return html`<${Dialog} title=${title} namespace=${null} onClose=${onClose}><${Grants} grants=${added} onChange=${setGrants} />
    <${Form} submit=${save} button=${t('Save')}>
      <label>${t('Name')}<input name="name" defaultValue=${given.name} readonly=${Boolean(given.name)} required /></label>
      ${roles && html`<label>${t('Password')}<input name="password" type="password" autocomplete="new-password" required=${!given.name} placeholder=${given.name && t('unchanged')} /></label>
        ${given.name && html`<p class="soft">${t('After a password change, connected clients stay connected but get no new secrets. If the old password has leaked, an operator must also revoke the logins.')}</p>`}
        ${roles.map(({ name }) => html`<label class="inline"><input type="checkbox" name=${`role ${name}`} value=${name} defaultChecked=${given.roles?.includes(name)} />${name}</label>`)}`}
    <//><//>`;
}

function Principals() {
  const { data, error, reload } = useCall('Operator/ListPrincipals', {}, 'tick');
  const { data: listed, error: rolesError, reload: reloadRoles } = useCall('Operator/ListUserRoles', {}, 'tick');
  const [created, setCreated] = useState(null);
  const [edited, edit] = useState(null);
  const refresh = () => {
    edit(null);
    reload();
    reloadRoles();
  };
  const create = async ({ name, ...grant }) => {
    setCreated({ name, ...await call('Operator/CreateToken', { name, grants: [grant] }) });
    refresh();
  };
  const remove = (method, name) => () => call(method, { name }).then(showWarnings, showUnconfirmed).then(refresh);
  const roles = [ADMIN, ...(listed?.roles ?? [])];
  const change = (row, method, question, choices) => html`
    <button type="button" aria-label=${t('Change {0}', row.name)} onClick=${() => edit({ title: t('Change {0}', row.name), given: row, roles: choices })}>${t('Change')}</button>
    ${' '}<${Action} namespace=${null} label=${t('Delete {0}', row.name)} question=${question} run=${remove(method, row.name)}>${t('Delete')}<//>`;
  const refused = t('Applications that use it are rejected at once.');
  const actions = (row) => (row.kind === 'KIND_TOKEN'
    ? html`<${Action} namespace=${null} label=${t('Revoke {0}', row.name)} question=${refused} run=${remove('Operator/DeleteToken', row.name)}>${t('Revoke')}<//>`
    : row.inUsersFile ? html`<span class="soft">${t('in the users file')}</span>` : change(row, 'Operator/DeleteUser', refused, roles));
  const revoke = ({ kind, name }) => kind === 'KIND_USER' && html`${' '}<${Action} namespace=${null} label=${t('Revoke the logins of {0}', name)}
    question=${t('The open streams of this user are closed, and its login tokens are rejected. Anyone who has the password can log in again.')}
    run=${() => call('Operator/RevokeLogins', { user: name }).then(showWarnings, showUnconfirmed).then(refresh)}>${t('Revoke logins')}<//>`;
  const kinds = { KIND_USER: t('user'), KIND_TOKEN: t('token'), KIND_CERTIFICATE: t('certificate') };
  const keyed = (all) => all.map((each) => ({ ...each, key: each.name }));
  const exists = data?.principals?.some((each) => each.name === created?.name);
  // The list may be older than the token, so only a token that has been in it can have left it.
  useEffect(() => setCreated((last) => last && (exists ? { ...last, wasListed: true } : !last.wasListed && last)), [exists, created?.token]);
  if (!data || !listed) return html`<${Failure} error=${error ?? rolesError} />`;
  return html`<section class="card"><div class="head"><h2>${t('Users, tokens and certificates')}</h2>
      <button type="button" onClick=${() => edit({ title: t('New user'), roles })}>${t('New user')}</button></div>
    <${Table} caption=${t('Users, tokens and certificates')} rows=${keyed(data.principals ?? [])} empty="" columns=${[
      [t('Name'), (row) => row.name],
      [t('Kind'), (row) => kinds[row.kind]],
      [t('Permissions'), (row) => mayText(row, roles)],
      ['', (row) => html`${actions(row)}${revoke(row)}`, 'actions'],
    ]} /></section>
    <section class="card"><div class="head"><h2>${t('Roles')}</h2>
      <button type="button" onClick=${() => edit({ title: t('New role') })}>${t('New role')}</button></div>
    <${Table} caption=${t('Roles')} rows=${keyed(roles)} empty="" columns=${[
      [t('Name'), (row) => row.name],
      [t('Permissions'), (row) => mayText(row, roles)],
      ['', (row) => row.name !== ADMIN.name && change(row, 'Operator/DeleteUserRole', t('Its users lose these permissions at once.')), 'actions'],
    ]} /></section>
    <section class="card"><h2>${t('New API token')}</h2>
      <${Form} submit=${create} button=${t('Create')}><label>${t('Name')}<input name="name" required /></label><${GrantFields} namespace=${selectedNamespace()} /><//>
      ${created && html`<p role="status">${t('Copy the token now, it is shown only once:')} <code>${created.token}</code></p>`}</section>
    ${edited && html`<${Edit} ...${edited} onClose=${refresh} />`}`;
}

export function Access() {
  return html`<div class="head"><h1>${t('Access')}</h1><${Scope} namespace=${null} /></div>
    ${access.user
      ? html`${access.user.includes('#') ? html`<p class="soft">${t('Your identity provider manages your password.')}</p>` : html`<${Password} />`}
        ${mayEverywhere('operate') && html`<${Principals} />`}`
      : html`<section class="card"><p>${t('Authentication is off: anyone who can reach this server may do everything.')}</p>
        <${FirstUser} /></section>`}`;
}
