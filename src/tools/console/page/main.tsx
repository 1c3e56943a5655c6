/** The console's page. Its routes are in the fragment: `#/clusters/NAMESPACE/CLUSTER/TAB` and `#/advisor`. */
import { render } from 'preact';
import type { Result } from '../../../base/result.ts';
import type { Views } from '../views.ts';
import { Advisor } from './advisor.tsx';
import { ClusterList, ClusterPage } from './clusters.tsx';
import { Card, Empty, Form, Notes } from './parts.tsx';
import { route } from './route.ts';
import { bearer, isLocal, remember, signOut, takeKeyFromLink } from './session.ts';
import { ask } from './use-query.ts';
import type { Failure } from './use-query.ts';

let session: Result<Views['session'], Failure> | null = null;
let hasTried = false;

function App() {
  const [, page, namespace = '', cluster = '', tab = ''] = route().parts;
  const isAdvisor = page === 'advisor';
  document.title = `${isAdvisor ? 'Advisor' : cluster || 'Clusters'} · Quorate`;
  const content = () => {
    if (isAdvisor) return <Advisor />;
    if (session === null) return null;
    if (!session.ok) return <SignIn failure={session.reason} />;
    return cluster === '' ? <ClusterList namespace={namespace} /> : <ClusterPage place={{ namespace, cluster }} tab={tab} />;
  };
  return (
    <>
      <nav class="top" aria-label="Main">
        <a class="brand" href="#/">
          <img src="icon.svg" alt="" />
          Quorate
        </a>
        <a href="#/" aria-current={!isAdvisor}>
          Clusters
        </a>
        <a href="#/advisor" aria-current={isAdvisor}>
          Advisor
        </a>
        <a href="runbooks">Runbooks</a>
        <span class="user">{session?.ok && session.value.user}</span>
        {session?.ok && !isLocal && bearer() !== null && (
          <button class="quiet" onClick={signOut}>
            Sign out
          </button>
        )}
      </nav>
      <main key={`${namespace}/${cluster}`}>{content()}</main>
    </>
  );
}

function SignIn({ failure }: { readonly failure: Failure }) {
  const submit = (field: (name: string) => string): void => {
    remember(field('token').trim());
    void signIn();
  };
  return (
    <div class="narrow">
      <Card title="Sign in" hint="You see what your Kubernetes permissions allow.">
        {(failure.status !== 401 || hasTried) && <Notes notes={[failure.message]} />}
        {isLocal ? (
          <Empty title="Open the link from your terminal" text="`kubectl quorate console` prints a link that signs you in." />
        ) : (
          <>
            <Form onSubmit={submit}>
              <label class="grow">
                Kubernetes token
                <input name="token" type="password" autocomplete="off" required />
              </label>
              <button>Sign in</button>
            </Form>
            <footer>
              <p>
                No token? Run <code>kubectl quorate console</code>, which works with any kubeconfig.
              </p>
            </footer>
          </>
        )}
      </Card>
    </div>
  );
}

/** @param key from a link. It is kept only if it works, because the other tabs share what is kept. */
async function signIn(key: string | null = null): Promise<void> {
  session = null;
  hasTried = (key ?? bearer()) !== null;
  render(<App />, document.body);
  const first = await ask('session', '', key ?? bearer());
  session = first.ok || key === null || bearer() === null ? first : await ask('session');
  if (session.ok && session.value.key !== undefined) remember(session.value.key);
  render(<App />, document.body);
}

addEventListener('hashchange', () => {
  const key = takeKeyFromLink();
  if (key === null) render(<App />, document.body);
  else void signIn(key);
});
void signIn(takeKeyFromLink());
