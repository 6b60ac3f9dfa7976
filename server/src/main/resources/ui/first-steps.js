// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// What an empty list shows: how to begin. The examples are those of the manual, with the address of this server.
import { html, useRef, useState } from './preact.js';
import { root } from './api.js';
import { mayWrite } from './config-parts.js';
import { access, may } from './parts.js';
import { namespace } from './route.js';
import { Tabs } from './tabs.js';
import { t } from './text.js';

const isPlain = location.protocol === 'http:';
const port = location.port || (isPlain ? '80' : '443');
const hostPort = `${location.hostname}:${port}`;
const server = isPlain ? hostPort : `https://${hostPort}`;

const JAVA = `import com.sun.net.httpserver.HttpServer;
import io.roster.client.RosterClient;
import java.net.InetSocketAddress;

public class Hello {
    public static void main(String[] args) throws Exception {
        RosterClient client = RosterClient.connect("${server}");
        HttpServer http = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        http.createContext("/", request -> request.sendResponseHeaders(204, -1));
        http.start();
        client.registerInstance("orders", "127.0.0.1", http.getAddress().getPort());
    }
}`;

const STARTER = `<dependency>
  <groupId>io.roster</groupId>
  <artifactId>roster-spring-boot-starter</artifactId>
  <version>VERSION</version>
</dependency>`;

const SPRING = `spring:
  application:
    name: orders
roster:
  server: ${server}`;

const NACOS = `spring.application.name=orders
spring.cloud.nacos.discovery.server-addr=${server}`;

const USERS = `{
  "users": [
    {"name": "admin", "password": "$2a$10$...", "grants": [{"role": "operate", "namespace": "*"}]}
  ]
}`;

/** @param {{ title: string, text: string }} props */
function Snippet({ title, text }) {
  const element = useRef();
  const [isCopied, setCopied] = useState(false);
  // Browsers have navigator.clipboard only with HTTPS or on localhost.
  const copy = () => {
    getSelection()?.selectAllChildren(element.current);
    setCopied(document.execCommand('copy'));
  };
  return html`<div class="snippet"><div class="head"><span>${title}</span>
      <button type="button" onClick=${copy} onBlur=${() => setCopied(false)}>${isCopied ? t('Copied') : t('Copy')}</button></div>
    <pre ref=${element}>${text}</pre></div>`;
}

/** @type {(title: string, text: string) => unknown} */
const snippet = (title, text) => html`<${Snippet} title=${title} text=${text} />`;

/** @returns {unknown} */
export function FirstService() {
  const { user, version = '' } = /** @type {{ user: string, version?: string }} */ (access);
  if (!['', 'public'].includes(namespace()) || !may('write', { namespace: 'public', name: 'orders' })) {
    return html`<p class="soft">${t('There is no service here that you may see. One appears when an application registers it.')}</p>`;
  }
  const curl = `curl${user && ` -u '${user}'`} -d 'serviceName=db&ip=127.0.0.1&port=${port}&ephemeral=false' `
    + `${location.protocol}//${hostPort}${root}/nacos/v1/ns/instance`;
  const tabs = [
    ['java', t('Java SDK'), () => [
      snippet(t('Save this as {0}:', 'Hello.java'), JAVA),
      snippet(t('Run it with the SDK, here from a checkout of Roster:'), 'java -cp client-sdk/target/roster-client-all.jar Hello.java')]],
    ['spring', 'Spring Boot', () => [
      snippet(t('Add this to {0}:', 'pom.xml'), STARTER.replace('VERSION', version.split('+')[0])),
      snippet(t('Add this to {0}:', 'application.yml'), SPRING)]],
    ['nacos', t('Nacos client'), () => snippet(t('Keep your client, and change only its address. For Spring Cloud Alibaba:'), NACOS)],
    ['curl', 'curl', () => snippet(t('This registers an example, which stays until you deregister it:'), curl)],
  ];
  return html`<div class="first-steps"><h2>${t('Register your first service')}</h2>
    <p class="soft">${t('No service is registered yet. The first one appears here by itself.')}
      ${user && ` ${t('This server requires a login, so give the application a user or a token. Manual: security.md')}`}</p>
    <${Tabs} label=${t('Examples')} tabs=${tabs} /></div>`;
}

/** @returns {unknown} */
export function FirstConfig() {
  if (!mayWrite({ namespace: namespace() })) return html`<p class="soft">${t('There is no configuration here that you may see.')}</p>`;
  const options = `--server ${root ? location.origin + root : server}${namespace() && ` -n ${namespace()}`}${access.user && ` --user '${access.user}'`}`;
  return html`<div class="first-steps"><h2>${t('Publish your first configuration')}</h2>
    <p class="soft">${t('A configuration is a named text, such as a YAML file, that applications read and follow.')}</p>
    ${snippet(t('Choose New configuration above, or run:'), `echo 'pool-size: 10' | roster config put orders.yaml ${options}`)}</div>`;
}

/** @returns {unknown} */
export const FirstUser = () => html`<div class="first-steps"><h2>${t('Create your first user')}</h2>
  ${snippet(t('Hash a password:'), 'roster hash-password')}
  ${snippet(t('Save this as users.json, with your hash:'), USERS)}
  ${snippet(t('Start the server with it. For the certificate, see security.md in the manual:'),
    'roster server --tls-cert server.pem --tls-key server.key --users users.json')}</div>`;
