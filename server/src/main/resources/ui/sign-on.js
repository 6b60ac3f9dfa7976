// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// Single sign-on: the buttons on the login form, and the return from the identity provider.
import { html, useEffect, useState } from './preact.js';
import { finishSignOn, signOnProviders, startSignOn } from './api.js';
import { Action, Failure } from './parts.js';
import { t } from './text.js';

/** @typedef {{ name: string, redirectUris: string[] }} Provider */

/** Keeps the route of the page while the user is at the provider. */
const ROUTE = 'sign-on-route';

/**
 * Why the login that this page has continued failed.
 * @type {unknown}
 */
let failure = null;

/** @param {Provider} provider */
const uriOfThisPage = (provider) => provider.redirectUris.find((uri) => new URL(uri).href === location.origin + location.pathname);

/**
 * @param {string} name
 * @param {string} redirectUri
 */
async function openProvider(name, redirectUri) {
  const { url } = await startSignOn(name, redirectUri);
  sessionStorage.setItem(ROUTE, location.hash);
  location.assign(url);
}

/**
 * A login must start at the address where it ends, because its cookie belongs to that host.
 * @param {Provider} provider
 */
async function start(provider) {
  const uri = uriOfThisPage(provider);
  if (uri) await openProvider(provider.name, uri);
  else location.assign(`${provider.redirectUris[0]}?${new URLSearchParams({ sso: provider.name })}${location.hash}`);
}

/** Continues a login if the address of the page belongs to one. Its code does not stay in the address. */
export async function continueSignOn() {
  const query = new URLSearchParams(location.search);
  const name = query.get('sso');
  try {
    if (query.has('state')) {
      history.replaceState(null, '', location.pathname + (sessionStorage.getItem(ROUTE) ?? ''));
      sessionStorage.removeItem(ROUTE);
      await finishSignOn(query);
    } else if (name) {
      history.replaceState(null, '', location.pathname + location.hash);
      /** @type {Provider[]} */
      const providers = await signOnProviders();
      const provider = providers.find((each) => each.name === name);
      await openProvider(name, (provider && uriOfThisPage(provider)) ?? location.origin + location.pathname);
    }
  } catch (error) {
    failure = error;
  }
}

/** A button for each provider. */
export function SignOn() {
  /** @type {[Provider[], (next: Provider[]) => void]} */
  const [providers, setProviders] = useState([]);
  useEffect(() => {
    signOnProviders().then(setProviders, () => setProviders([]));
    return () => {
      failure = null;
    };
  }, []);
  return html`<${Failure} error=${failure} />
    ${providers.map((provider) => html`<p class="sign-on"><${Action} main run=${() => start(provider)}>${t('Log in with {0}', provider.name)}<//></p>`)}`;
}
