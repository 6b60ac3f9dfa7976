// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0

// A real OpenID Connect provider on loopback: node oidc-provider.mjs REDIRECT_URI...
// It reads commands from standard input; see OidcProvider.java.
import { createHmac, generateKeyPairSync, randomUUID, sign } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { createInterface } from 'node:readline';
import Provider from 'oidc-provider';

// For the browser, this is another site than Roster's 127.0.0.1.
const HOST = '127.0.0.3';
const SECRET = 'secret of the client: 100% + more';
const GROUPS = { operator: ['staff', 'operators'], developer: ['staff', 'developers'], admin: ['developers'] };

const server = createServer().listen(0, HOST);
await once(server, 'listening');
const issuer = `http://${HOST}:${server.address().port}`;

const newKey = () => generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey;
let key;
let handle;
let fault = 'none';

const WRONG_CLAIMS = { iss: `${issuer}/other`, aud: 'other', azp: 'other', nonce: 'other', sub: 'other', exp: 1_000_000_000 };

/** The same ID token with the present fault. */
function spoil(token) {
  const [header, claims] = token.split('.', 2).map((part) => JSON.parse(Buffer.from(part, 'base64url')));
  if (fault === 'alg') header.alg = 'HS256';
  if (fault in WRONG_CLAIMS) claims[fault] = WRONG_CLAIMS[fault];
  const signed = [header, claims].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
  const signature = fault === 'alg'
    ? createHmac('sha256', SECRET).update(signed).digest()
    : sign('sha256', Buffer.from(signed), { key: fault === 'signature' ? newKey() : key, dsaEncoding: 'ieee-p1363' });
  return `${signed}.${signature.toString('base64url')}`;
}

/** The login page. It accepts any name, and asks for no consent. */
async function interact(provider, context) {
  const { params } = await provider.interactionDetails(context.req, context.res);
  const { user, cancel } = context.query;
  if (user === undefined) {
    context.body = '<form><input name="user" aria-label="Account"><button>Continue</button><button name="cancel" value="1">Cancel</button></form>';
    return;
  }
  const grant = new provider.Grant({ accountId: user, clientId: params.client_id });
  grant.addOIDCScope(params.scope);
  const result = cancel ? { error: 'access_denied' } : { login: { accountId: user }, consent: { grantId: await grant.save() } };
  context.redirect(await provider.interactionResult(context.req, context.res, result));
}

/** Replaces the library's pages, which load fonts from the internet. */
const page = (html) => (context, form) => {
  context.body = html(form);
};

/** Starts the provider with a new signing key. */
function rotate() {
  key = newKey();
  const client = {
    redirect_uris: process.argv.slice(2),
    grant_types: ['authorization_code', 'urn:ietf:params:oauth:grant-type:device_code'],
    id_token_signed_response_alg: 'ES256',
  };
  const provider = new Provider(issuer, {
    clients: [
      { ...client, client_id: 'roster', client_secret: SECRET },
      { ...client, client_id: 'public', token_endpoint_auth_method: 'none' },
      { ...client, client_id: 'orders', client_secret: 'secret', grant_types: ['client_credentials'], response_types: [] },
    ],
    jwks: { keys: [{ ...key.export({ format: 'jwk' }), kid: randomUUID() }] },
    pkce: { required: () => true },
    claims: { email: ['email', 'email_verified'], groups: ['groups'] },
    findAccount: (_, sub) => ({
      accountId: sub,
      claims: () => ({ sub, email: `${sub}@example.com`, email_verified: true, groups: GROUPS[sub] ?? ['guests'] }),
    }),
    renderError: page((error) => JSON.stringify(error)),
    features: {
      devInteractions: { enabled: false },
      clientCredentials: { enabled: true },
      resourceIndicators: {
        // The Nacos client names no resource.
        defaultResource: (_, { clientId }) => (clientId === 'orders' ? 'urn:roster' : undefined),
        getResourceServerInfo: () => ({ scope: '', audience: 'roster-api', accessTokenFormat: 'jwt', jwt: { sign: { alg: 'ES256' } } }),
      },
      deviceFlow: {
        enabled: true,
        userCodeInputSource: page(() => '<h1>Not confirmed</h1>'),
        userCodeConfirmSource: page((form) => `${form}<button form="op.deviceConfirmForm">Confirm</button>`),
        successSource: page(() => '<h1>Confirmed</h1>'),
      },
    },
  });
  provider.use(async (context, next) => {
    await (context.path.startsWith('/interaction/') ? interact(provider, context) : next());
    // The default is 5 s.
    if (context.body?.device_code) context.body.interval = 1;
    if (context.body?.id_token && fault !== 'none') context.body.id_token = spoil(context.body.id_token);
  });
  handle = provider.callback();
}

rotate();
server.on('request', (request, response) => (fault === 'down' ? request.socket.destroy() : handle(request, response)));

const commands = {
  issuer: () => issuer,
  rotate,
  fault(next) {
    fault = next;
  },
  async token() {
    const response = await fetch(`${issuer}/token`, {
      method: 'POST',
      headers: { Authorization: `Basic ${btoa('orders:secret')}` },
      body: new URLSearchParams({ grant_type: 'client_credentials', resource: 'urn:roster' }),
    });
    return (await response.json()).access_token;
  },
};

for await (const line of createInterface({ input: process.stdin })) {
  const [name, ...values] = line.split(' ');
  console.log(`done ${await commands[name](...values) ?? ''}`);
}
process.exit();
