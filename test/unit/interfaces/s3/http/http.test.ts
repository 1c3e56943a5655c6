/** The formats of the S3 API. The signatures are the examples in the documentation of Amazon S3. */
import { Readable } from 'node:stream';
import { describe, expect, test } from '@jest/globals';
import { RequestBody } from '../../../../../src/interfaces/s3/http/body.ts';
import { CrcCombiner, digesterOf } from '../../../../../src/interfaces/s3/http/checksums.ts';
import type { Algorithm, CrcAlgorithm } from '../../../../../src/interfaces/s3/http/checksums.ts';
import { FORM_FIELDS_BYTES_MAX, readForm } from '../../../../../src/interfaces/s3/http/form.ts';
import { checkPolicy } from '../../../../../src/interfaces/s3/http/form-policy.ts';
import { parseRequest } from '../../../../../src/interfaces/s3/http/request.ts';
import { claimOf, verify } from '../../../../../src/interfaces/s3/http/signature.ts';
import { claimV2Of, verifyV2 } from '../../../../../src/interfaces/s3/http/signature-v2.ts';
import { parseXml, xmlDocument } from '../../../../../src/interfaces/s3/http/xml.ts';

const SECRET = 'wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY';
const CREDENTIAL = 'AKIAIOSFODNN7EXAMPLE/20130524/us-east-1/s3/aws4_request';
const NOW_MS = Date.parse('2013-05-24T00:00:00Z');

async function digestOf(algorithm: Algorithm, text: string): Promise<Buffer> {
  const digester = await digesterOf(algorithm);
  digester.update(Buffer.from(text));
  return digester.digest();
}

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

test('a version 2 signature covers the path, the operation and the x-amz-* headers', () => {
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
    ['no final empty line', pieces.join('').slice(0, -2), 'IncompleteBody'],
    ['an undeclared trailer', `${pieces.join('').slice(0, -2)}x-amz-checksum-crc32:AAAAAA==\r\n\r\n`, 'MalformedTrailerError'],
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
])('%s matches its standard check value, even if it is combined from parts', async (algorithm, expected) => {
  const combiner = new CrcCombiner(algorithm);
  for (const part of ['123', '456', '', '78', '9']) combiner.add(await digestOf(algorithm, part), part.length);
  expect([await digestOf(algorithm, '123456789'), combiner.digest()].map((crc) => crc.toString('hex'))).toEqual([
    expected,
    expected,
  ]);
});

test.each<[Algorithm, string]>([
  ['xxhash3', '2d06800538d394c2'],
  ['xxhash64', 'ef46db3751d8e999'],
  ['xxhash128', '99aa06d3014798d86001c324468d497f'],
])('%s matches its reference value for empty input', async (algorithm, expected) => {
  expect((await digestOf(algorithm, '')).toString('hex')).toBe(expected);
});

describe('a form', () => {
  const part = (parameters: string, value: string) =>
    `--edge\r\nContent-Disposition: form-data; ${parameters}\r\n\r\n${value}\r\n`;
  const content = '\r\n--edg\r\n-';
  const [key, file] = [part('name="Key"', 'ä/${filename}'), part('name="file"; filename="C:\\a.txt"', content)];
  const read = async (text: string, pieceBytes: number) => {
    const bytes = Buffer.from(text);
    const cut = Array.from({ length: Math.ceil(bytes.length / pieceBytes) }, (_, at) =>
      bytes.subarray(at * pieceBytes, (at + 1) * pieceBytes),
    );
    const headers = new Map(
      Object.entries({ 'content-type': 'multipart/form-data; boundary=edge', 'content-length': `${bytes.length}` }),
    );
    const form = await readForm(headers, Readable.from(cut)[Symbol.asyncIterator]());
    return [[...form.fields], Buffer.concat(await Readable.from(form.file).toArray()).toString(), form.fileBytesMax];
  };

  test.each([1, 7, 1000])('is parsed from pieces of %i bytes', async (pieceBytes) => {
    const rest = `${part('name="submit"', 'Upload')}--edge--\r\n`;
    expect(await read(key + file + rest, pieceBytes)).toEqual([
      [['key', 'ä/a.txt']],
      content,
      Buffer.byteLength(key + file + rest) - 'ä/${filename}'.length,
    ]);
  });

  test.each([
    ['no file', `${key}--edge--\r\n`, 'MalformedPOSTRequest'],
    ['a truncated file', key + file, 'MalformedPOSTRequest'],
    ['a repeated field', `${key}${key}${file}--edge--`, 'MalformedPOSTRequest'],
    [
      'a key that repeats a long file name',
      `${part('name="key"', '${filename}'.repeat(900))}${part(`name="file"; filename="${'a'.repeat(9000)}"`, '')}--edge--`,
      'KeyTooLongError',
    ],
    ['an endless field', part('name="a"', 'a'.repeat(2 * FORM_FIELDS_BYTES_MAX)), 'MaxPostPreDataLengthExceededError'],
  ])('with %s is rejected', async (_, text, code) => {
    await expect(read(text, 1000)).rejects.toMatchObject({ code });
  });

  const conditions = [{ bucket: 'b' }, ['starts-with', '$Content-Type', 'image/'], ['content-length-range', 1, '9']];
  const policy = Buffer.from(JSON.stringify({ expiration: '2013-05-24T00:00:00Z', conditions })).toString('base64');
  const check = (changes: object, nowMs = NOW_MS) =>
    checkPolicy(new Map(Object.entries({ policy, bucket: 'b', 'content-type': 'image/png', ...changes })), nowMs);

  test('must satisfy every condition of its policy, and have no other fields', () => {
    expect(check({ 'x-ignore-this': '' })).toEqual({ min: 1, max: 9 });
    expect(() => check({ bucket: 'other' })).toThrow('$bucket');
    expect(() => check({ 'content-type': 'image/png, text/html' })).toThrow('$Content-Type');
    expect(() => check({ key: 'any' })).toThrow('no condition for key');
    expect(() => check({}, NOW_MS + 1)).toThrow('expired');
  });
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
  ])('rejects malformed input: case %#', (text) => expect(() => parseXml(text, 'a')).toThrow('well-formed'));
});
