/**
 * The credentials for Azure: the key of the account, a shared access signature, or the tokens of a workload identity. Only a source that
 * is configured explicitly is asked. The managed identity of the machine is never used, because all pods on it would share that.
 */
import { readFile } from 'node:fs/promises';
import type { TokenCredentialOptions } from '@azure/identity';
import type { Environment } from '../../../api/settings.ts';
import { errorMessage } from '../../../base/error-message.ts';
import { ClientAssertionCredential } from './azure-library.ts';
import { TOKEN_CALL_MS, Tokens } from './tokens.ts';

const SCOPE = 'https://storage.azure.com/.default';
const NO_SOURCE =
  'no credentials for Azure; set storage.azure.credentialsSecret or storage.azure.workloadIdentity (without Kubernetes: --credentials, ' +
  'AZURE_STORAGE_KEY, AZURE_STORAGE_SAS_TOKEN, or AZURE_TENANT_ID with AZURE_CLIENT_ID and AZURE_FEDERATED_TOKEN_FILE)';

type Policy = NonNullable<TokenCredentialOptions['additionalPolicies']>[number]['policy'];

export type AzureLogin =
  | { readonly type: 'key'; readonly key: string }
  | { readonly type: 'signature'; readonly query: string }
  | { readonly type: 'identity'; readonly tokens: Tokens };

/**
 * Uses the first source that is configured, and never falls back to another one.
 * @param secret reads an entry of the Secret with the keys, which is empty if it is missing
 */
export function azureCredentials(env: Environment, secret?: (name: string) => string): () => AzureLogin {
  const read = (name: string): string => env[name] ?? '';
  if (secret !== undefined || read('AZURE_STORAGE_KEY') + read('AZURE_STORAGE_SAS_TOKEN') !== '')
    return () => staticLogin(secret ?? read);
  const [tenantId, clientId, tokenFile] = [read('AZURE_TENANT_ID'), read('AZURE_CLIENT_ID'), read('AZURE_FEDERATED_TOKEN_FILE')];
  if ([tenantId, clientId, tokenFile].includes(''))
    return () => {
      throw new Error(NO_SOURCE);
    };
  const authorityHost = read('AZURE_AUTHORITY_HOST') || 'https://login.microsoftonline.com';
  // The discovery would ask the public cloud about any other authority.
  const options = { authorityHost, disableInstanceDiscovery: true, retryOptions: { maxRetries: 0 } };
  const assertion = async (): Promise<string> => (await readFile(tokenFile, 'utf8')).trim();
  const tokens = new Tokens({
    failure: `failed to get a token for the client ${clientId} from ${authorityHost}`,
    advice: "check the identity's federated credential, storage.serviceAccountName, and storage.azure.workloadIdentity",
    connect() {
      // The library's errors lack it.
      let status: number | undefined;
      const policy: Policy = {
        name: 'status',
        async sendRequest(call, next) {
          const answer = await next(call);
          ({ status } = answer);
          return answer;
        },
      };
      const additionalPolicies = [{ policy, position: 'perRetry' as const }];
      const client = new ClientAssertionCredential(tenantId, clientId, assertion, { ...options, additionalPolicies });
      return () =>
        client.getToken(SCOPE, { abortSignal: AbortSignal.timeout(TOKEN_CALL_MS) }).then(
          ({ token }) => token,
          (cause: unknown) => Promise.reject(Object.assign(new Error(errorMessage(cause), { cause }), { status })),
        );
    },
  });
  return () => ({ type: 'identity', tokens });
}

function staticLogin(read: (name: string) => string): AzureLogin {
  const [key, signature] = [read('AZURE_STORAGE_KEY'), read('AZURE_STORAGE_SAS_TOKEN')];
  if (key !== '') return { type: 'key', key };
  if (signature !== '') return { type: 'signature', query: signature.replace(/^\?/, '') };
  throw new Error('the Azure credentials (storage.azure.credentialsSecret) lack AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN');
}
