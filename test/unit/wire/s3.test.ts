/** The formats of the S3 API. The signatures are the examples in the documentation of Amazon S3. */
import { Readable } from 'node:stream';
import { describe, expect, test } from '@jest/globals';
import { RequestBody } from '../../../src/wire/s3/body.ts';
import { CrcCombiner, digesterOf } from '../../../src/wire/s3/checksums.ts';
import type { CrcAlgorithm } from '../../../src/wire/s3/checksums.ts';
import { parseRequest } from '../../../src/wire/s3/request.ts';
import { claimOf, verify } from '../../../src/wire/s3/signature.ts';
import { claimV2Of, verifyV2 } from '../../../src/wire/s3/signature-v2.ts';
import { parseXml, xmlDocument } from '../../../src/wire/s3/xml.ts';

const SECRET = 'wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY';
const CREDENTIAL = 'AKIAIOSFODNN7EXAMPLE/20130524/us-east-1/s3/aws4_request';
const NOW_MS = Date.parse('2013-05-24T00:00:00Z');

describe('a presigned URL', () => {
  const url = `/test.txt?X-Amz-Algorithm=AWS4-HMAC-SHA256&X-Amz-Credential=${encodeURIComponent(CREDENTIAL)}&X-Amz-Date=20130524T000000Z&X-Amz-Expires=86400&X-Amz-SignedHeaders=host&X-Amz-Signature=aeeed9bbccd4d02ee5c0109b86d86835f995330da4c265957d157751f604d404`;
  const check = (path: string, nowMs: number) => {
    const request = parseRequest('GET', path, ['Host', 'examplebucket.s3.amazonaws.com']);
    return verify(request, claimOf(request, nowMs)!, ['a newer key', SECRET]);
  };

  test('is valid with any current secret key, until it expires', () => {
    expect(() => check(url, NOW_MS + 86_400_000)).not.toThrow();
    expect(() => check(url, NOW_MS + 86_400_001)).toThrow('has expired');
  });

  test('cannot be extended', () => {
    expect(() => check(url.replace('86400', '86401'), NOW_MS)).toThrow('does not match');
  });
});

test('a signature of version 2 covers the path, the operation and the headers of Amazon', () => {
  const check = (path: string, further: readonly string[] = [], time = '2007-03-27T19:36:42Z') => {
    const headers = [
      'Date',
      'Tue, 27 Mar 2007 19:36:42 +0000',
      'Authorization',
      'AWS key:bWq2s1WEIj+Ydj0vQ697zp+IXMU=',
      ...further,
    ];
    const request = parseRequest('GET', `/johnsmith/photos/puppy.jpg${path}`, headers);
    return () => verifyV2(request, claimV2Of(request, Date.parse(time))!, [SECRET]);
  };
  expect(check('')).not.toThrow();
  for (const changed of [check('2'), check('?tagging'), check('?x-amz-meta-a=b'), check('', ['x-amz-copy-source', 'a/b'])])
    expect(changed).toThrow('does not match');
  expect(check('', [], '2007-03-27T20:00:00Z')).toThrow('15 minutes');
});

describe('a signed aws-chunked body', () => {
  const headers = {
    'content-encoding': 'aws-chunked',
    'content-length': '66824',
    host: 's3.amazonaws.com',
    'x-amz-content-sha256': 'STREAMING-AWS4-HMAC-SHA256-PAYLOAD',
    'x-amz-date': '20130524T000000Z',
    'x-amz-decoded-content-length': '66560',
    'x-amz-storage-class': 'REDUCED_REDUNDANCY',
  };
  const authorization = `AWS4-HMAC-SHA256 Credential=${CREDENTIAL},SignedHeaders=${Object.keys(headers).join(';')},Signature=4f232c4386841ef735655705268965c44a0e4690baa4adea153f7db9fa80a0a9`;
  const request = parseRequest('PUT', '/examplebucket/chunkObject.txt', Object.entries({ ...headers, authorization }).flat());
  const pieces = [
    `10000;chunk-signature=ad80c730a21e5b8d04586a2213dd63b9a0e99e0e2307b0ade35a65485a288648\r\n${'a'.repeat(65_536)}\r\n`,
    `400;chunk-signature=0055627c9e194cb4542bae2aa5492e3c1575bbb81b612b7d234b86a503ef5497\r\n${'a'.repeat(1024)}\r\n`,
    '0;chunk-signature=b6c6ea8a5354eaf15b3cb7646744f4275b71ea724fed81ceb9323e279d449df9\r\n\r\n',
  ] as const;
  const read = async (text: string, pieceBytes = 1000): Promise<string> => {
    const claim = claimOf(request, NOW_MS)!;
    const cut = Array.from({ length: Math.ceil(text.length / pieceBytes) }, (_, at) =>
      Buffer.from(text.slice(at * pieceBytes, (at + 1) * pieceBytes)),
    );
    const body = new RequestBody({ ...request, ...claim, chain: verify(request, claim, [SECRET]), stream: Readable.from(cut) });
    return (await body.read(100_000)).toString();
  };

  test.each([29, 87, 100_000])('is decoded from pieces of %i bytes', async (pieceBytes) => {
    expect(await read(pieces.join(''), pieceBytes)).toBe('a'.repeat(66_560));
  });

  test.each([
    ['a changed byte', pieces.join('').replace('aaaa', 'aaab'), 'SignatureDoesNotMatch'],
    ['pieces in another order', pieces[1] + pieces[0] + pieces[2], 'SignatureDoesNotMatch'],
    ['no last piece', pieces[0] + pieces[1], 'IncompleteBody'],
    ['an endless line', '1'.repeat(50_000), 'IncompleteBody'],
  ])('with %s is rejected', async (_, text, code) => {
    await expect(read(text)).rejects.toMatchObject({ code });
  });

  test('is rejected after 15 minutes', () => {
    expect(() => claimOf(request, NOW_MS + 900_001)).toThrow('more than 15 minutes');
  });
});

test.each<[CrcAlgorithm, string]>([
  ['crc32', 'cbf43926'],
  ['crc32c', 'e3069283'],
  ['crc64nvme', 'ae8b14860a799888'],
])('%s has its standard check value, also when it is combined from parts', (algorithm, expected) => {
  const crcOf = (text: string): Buffer => {
    const digester = digesterOf(algorithm);
    digester.update(Buffer.from(text));
    return digester.digest();
  };
  const combiner = new CrcCombiner(algorithm);
  for (const part of ['123', '456', '', '78', '9']) combiner.add(crcOf(part), part.length);
  expect([crcOf('123456789'), combiner.digest()].map((crc) => crc.toString('hex'))).toEqual([expected, expected]);
});

describe('XML', () => {
  test('returns any text unchanged', () => {
    const text = ' <a> & "b" \r\n\u0001 😀 &amp; ';
    expect(
      parseXml(xmlDocument('Delete', { Key: [text, ''] }), 'Delete')
        .all('Key')
        .map((key) => key.text),
    ).toEqual([text, '']);
  });

  test.each([
    '',
    '<b/>',
    '<a>',
    '<a></b>',
    '<a/><a/>',
    '</a>',
    '<a>&x;</a>',
    '<a>&#x110000;</a>',
    '<!DOCTYPE a [<!ENTITY b "c">]><a/>',
    '<a>'.repeat(200_000),
  ])('rejects what is malformed: case %#', (text) => expect(() => parseXml(text, 'a')).toThrow('well-formed'));
});
