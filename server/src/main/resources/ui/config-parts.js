// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// What the actions on the list of configurations share.
import { html, useEffect, useRef } from './preact.js';
import { access, Failure, includes, NamespaceField } from './parts.js';
import { namespace } from './route.js';
import { t } from './text.js';

/**
 * @typedef {{namespace: string, group: string, dataId: string}} ConfigKey
 * @typedef {{key: ConfigKey, revision: string, length?: number, content?: string, type?: string, app?: string,
 *   tags?: string, description?: string, encryptedDataKey?: string, inheritedFrom?: string}} Configuration
 * @typedef {{code?: string, message: string}} Rejection
 */

/** @param {ConfigKey} key */
export const nameOf = ({ group, dataId }) => `${group}/${dataId}`;

/**
 * Whether the user has a role for a configuration, for some in a namespace, or for any.
 * @param {'read' | 'write' | 'operate'} role
 * @param {Partial<ConfigKey>} key
 */
export function mayConfig(role, { namespace: id, group, dataId } = {}) {
  const { configGrants } = /** @type {{configGrants?: {role: string, namespace: string, prefix: string}[]}} */ (access);
  return configGrants?.some((grant) => includes(grant, role)
    && (!id || ['*', id].includes(grant.namespace))
    && (!dataId || `${group}/${dataId}`.startsWith(grant.prefix))) ?? false;
}

/** @param {Partial<ConfigKey>} [key] */
export const mayWrite = (key) => mayConfig('write', key);

/** @param {Configuration[]} configs */
export const namespacesOf = (configs) => [...new Set(configs.map(({ key }) => key.namespace))];

/** The form field with the selected namespace. It asks for one only if all are selected. */
export const SelectedNamespace = () => (namespace()
  ? html`<input type="hidden" name="namespace" value=${namespace()} />`
  : html`<${NamespaceField} />`);

/** In a long preview, a warning can be out of view while the confirm button is not. @param {{configs: number}} props */
export const WarningCount = ({ configs }) => configs > 0
  && html`<p class="notice">${t('Configurations with a warning or an error below: {0}.', configs)}</p>`;

/**
 * The result of an action. It takes the focus, because it replaces the action's button.
 * @param {{error?: Rejection, children: unknown}} props
 */
export function Outcome({ error, children }) {
  const element = useRef();
  useEffect(() => element.current.focus(), []);
  return html`<div class="config-outcome" ref=${element} tabindex="-1" role="status">
    <${Failure} error=${error} />${children}</div>`;
}
