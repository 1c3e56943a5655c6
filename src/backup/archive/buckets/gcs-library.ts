/** What Quorate uses of Google's libraries. The build makes it a part of its own, which only a user of Google Cloud loads. */
import './proxy-tunnels.ts';

export { storage } from '@googleapis/storage';
export { AwsClient, IdentityPoolClient, JWT, OAuth2Client, PluggableAuthClient, UserRefreshClient } from 'google-auth-library';
