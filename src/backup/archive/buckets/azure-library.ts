/** What Quorate uses of Microsoft's libraries. The build makes it a part of its own, which only a user of Azure loads. */
import './proxy-tunnels.ts';

export { ClientAssertionCredential } from '@azure/identity';
export { ContainerClient, StorageSharedKeyCredential } from '@azure/storage-blob';
