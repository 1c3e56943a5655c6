/** The checksums that S3 clients can request, and that manifests store. */
export const CHECKSUM_ALGORITHMS = [
  'crc32',
  'crc32c',
  'crc64nvme',
  'md5',
  'sha1',
  'sha256',
  'sha512',
  'xxhash3',
  'xxhash64',
  'xxhash128',
] as const;
