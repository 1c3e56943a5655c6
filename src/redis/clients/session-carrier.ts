export type DisconnectReason = 'slow-reader' | 'slow-sender' | 'not-redis' | 'killed' | 'unauthenticated' | 'access-revoked';

/** The connection, as a session uses it. */
export interface SessionTransport {
  /** There is output to send, or the session is over. Called once until `takeOutput`. */
  ready(): void;
  /** Output that was taken but not yet read by the client, in bytes. */
  unreadBytes(): number;
  /** Closes the connection immediately; output that was not taken yet is lost. */
  disconnect(reason: DisconnectReason): void;
}

/** Web pages can make browsers send HTTP to this port. Like Redis, we disconnect, so that the body is not run as commands. */
export const notRedis = new Set(['post', 'host:']);
