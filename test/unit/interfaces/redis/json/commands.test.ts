import { describe, expect, test } from '@jest/globals';
import { ByteReader } from '../../../../../src/base/bytes.ts';
import { readReply } from '../../../../../src/base/reply-codec.ts';
import { encodedReply } from '../../../../../src/storage/keyspace/changes/recorder.ts';
import { commandOf } from '../../../../support/commands.ts';
import { Driver } from '../../../storage/keyspace/driver.ts';
import type { Shown } from '../../../storage/keyspace/driver.ts';

const utf8 = (text: string): string => Buffer.from(text).toString('latin1');
const error = (part: string): unknown => expect.stringMatching(new RegExp(`^-.*${part}`));

const SHOP = {
  books: [
    { title: 'Emma', price: 8.5, tags: ['old'] },
    { title: 'Ubik', price: 12, isbn: '1' },
    { title: 'Ulysses', price: 30, isbn: '2', used: true },
  ],
  limit: 12,
  'a b': { "it's": null },
};

/** The same document is packed, or in a tree with long and short containers. */
describe.each([
  ['small', ''],
  ['large', 'x'.repeat(9000)],
])('a %s document', (_size, padding) => {
  function shop(): Driver {
    const driver = new Driver();
    const books = SHOP.books.map((book, at) => (at === 1 ? { ...book, padding } : book));
    expect(driver.run('JSON.SET', 'k', '$', JSON.stringify({ ...SHOP, books }))).toBe('+OK');
    return driver;
  }

  test.each([
    ['$.books[0].title', '["Emma"]'],
    ['$.books[-1].title', '["Ulysses"]'],
    ['$.books[3]', '[]'],
    ['$..price', '[8.5,12,30]'],
    ['$.books[*].isbn', '["1","2"]'],
    ['$.books[1:].price', '[12,30]'],
    ['$.books[::2].price', '[8.5,30]'],
    ['$.books[:-1].price', '[8.5,12]'],
    ['$.books[2,0].price', '[30,8.5]'],
    [`$.books[0]['price',"title"]`, '[8.5,"Emma"]'],
    [`$["a b"]['it\\'s']`, '[null]'],
    ['$.books[?(@.price < 12)].title', '["Emma"]'],
    ['$.books[?(@.price >= $.limit && !@.used)].title', '["Ubik"]'],
    ['$.books[?(@.price==12.0 || (@.used==true))].title', '["Ubik","Ulysses"]'],
    ['$.books[?(@.isbn != "1")].title', '["Emma","Ulysses"]'],
    ['$..[?(@.isbn)].price', '[12,30]'],
    ['$.books[?(@.title =~ "(?i)^u\\w{3}$")].price', '[12]'],
    ['$.books[?(@.title > "Ubik")].price', '[30]'],
    ['.limit', '12'],
    ['books[1].price', '12'],
    ['["limit"]', '12'],
    ['..price', '8.5'],
    ['.nothing', error('Path does not exist')],
    ['$.books[', error('position 9')],
    ['$.books[?(@.title =~ "(")]', error('regexp')],
  ])('has at %s: %s', (path, expected) => {
    expect(shop().run('JSON.GET', 'k', path)).toEqual(expected);
  });

  test.each<[string, unknown, string?, string?]>([
    ['GET k .limit $..isbn', '{".limit":[12],"$..isbn":["1","2"]}'],
    ['GET k .limit books[0].price', '{".limit":12,"books[0].price":8.5}'],
    ['GET k INDENT > NEWLINE | SPACE _ $.books[0]', '[|>{|>>"title":_"Emma",|>>"price":_8.5,|>>"tags":_[|>>>"old"|>>]|>}|]'],
    ['MGET k none $.limit', ['[12]', '(nil)']],
    ['SET k $..price 1', '+OK', '$..price', '[1,1,1]'],
    ['SET k $.limit 1 NX', '(nil)', '.limit', '12'],
    ['SET k $.new 1 XX', '(nil)', '$.new', '[]'],
    ['SET k $.books[1].new [] NX', '+OK', '$..new', '[[]]'],
    ['SET k $.no.parent 1', '(nil)'],
    ['SET k $.books[3] 1', error('index out of range')],
    ['SET k $..new 1', error('static path')],
    ['SET none $.a 1', error('at the root')],
    ['MSET k $.limit 1 k $.other 2', '+OK', '$["limit","other"]', '[1,2]'],
    ['MSET k $.books [] k $.books[0].price 2 k $.limit 3', '(nil)', '$["books","limit"]', '[[],3]'],
    ['SET k $.limit [0.1] FPHA fp16 XX', '+OK', 'limit', '[0.1]'],
    ['SET k $.limit 1 FPHA FP8', error('syntax')],
    ['MSET k $.limit 1 k $.other {', error('line 1'), '.limit', '12'],
    [
      'MERGE k $.books[1] {"isbn":null,"padding":null,"n":{"a":null,"b":1}}',
      '+OK',
      'books[1]',
      '{"title":"Ubik","price":12,"n":{"b":1}}',
    ],
    ['DEL k $.books[0,2,0]', ':2', '$..title', '["Ubik"]'],
    ['FORGET k $..*', ':3', '$', '(nil)'],
    ['DEL k', ':1', '$', '(nil)'],
    ['CLEAR k $.*', ':3', '.', '{"books":[],"limit":0,"a b":{}}'],
    ['TYPE k $.books[0].*', ['string', 'number', 'array']],
    ['TYPE k limit', 'integer'],
    ['TOGGLE k $.books[2]["used","price"]', [':0', '(nil)'], '..used', 'false'],
    ['TOGGLE k limit', error('not a bool')],
    ['NUMINCRBY k $.books[0].* 1.5', '[null,10.0,null]'],
    ['NUMMULTBY k ..price 2', '60', '$..price', '[17.0,24,60]'],
    ['NUMPOWBY k limit 2', '144'],
    ['NUMMULTBY k $..price 500000000000000000', error('overflow'), '$..price', '[8.5,12,30]'],
    ['NUMMULTBY k $.limit 1e308', error('not a number')],
    ['STRAPPEND k $..isbn "\\u00e9"', [':3', ':3'], '$..isbn', utf8('["1é","2é"]')],
    ['STRAPPEND k $..isbn 1', error('expected string')],
    ['STRLEN k $.books[0].*', [':4', '(nil)', '(nil)']],
    ['STRLEN none', '(nil)'],
    ['STRLEN none $', error("doesn't exist")],
    ['ARRAPPEND k $..tags 1 {}', [':3'], '..tags', '["old",1,{}]'],
    ['ARRINSERT k books -1 {"price":0}', ':4', '$..price', '[8.5,12,0,30]'],
    ['ARRINSERT k books 4 1', error('out of bounds')],
    ['ARRINDEX k $.books {"tags":["old"],"price":8.5,"title":"Emma"}', [':0']],
    ['ARRINDEX k ..tags "new"', ':-1'],
    ['ARRLEN k $.*', [':3', '(nil)', '(nil)']],
    ['ARRPOP k books 0', JSON.stringify(SHOP.books[0]), '$..price', '[12,30]'],
    ['ARRTRIM k $.books 1 1', [':1'], '$..price', '[12]'],
    ['ARRTRIM k books 3 9', ':0', 'books', '[]'],
    ['OBJKEYS k', ['books', 'limit', 'a b']],
    ['OBJLEN k $.books[0,2]', [':3', ':4']],
    ['RESP k books[0]', ['+{', 'title', 'Emma', 'price', '8.5', 'tags', ['+[', 'old']]],
    ['DEBUG MEMORY k $..tags', [':7']],
  ])('answers JSON.%s', (...[line, expected, path, after]) => {
    const driver = shop();
    expect(driver.run(...`JSON.${line}`.split(' '))).toEqual(expected);
    if (path !== undefined) expect(driver.run('JSON.GET', 'k', path)).toBe(after);
  });

  test('keeps its TTL, and has a type of its own', () => {
    const driver = shop();
    const lines = ['EXPIRE k 9', 'JSON.SET k $.limit 1', 'TYPE k', 'JSON.SET k $ 1', 'TTL k', 'GET k', 'SET s 1', 'JSON.GET s'];
    const wrong = error('WRONGTYPE');
    expect(lines.map((line) => driver.line(line))).toEqual([':1', '+OK', '+ReJSON-RL', '+OK', ':9', wrong, '+OK', wrong]);
    expect(driver.read('SCAN 0 TYPE ReJSON-RL')).toEqual(['0', ['k']]);
  });
});

function stored(text: string): Shown {
  const driver = new Driver();
  const reply = driver.run('JSON.SET', 'k', '.', text);
  return reply === '+OK' ? driver.run('JSON.GET', 'k') : reply;
}

test.each([
  [' {"b":1, "2":2, "__proto__":3, "1":4, "\\u0062":5}\n', '{"b":5,"2":2,"__proto__":3,"1":4}'],
  [
    '[-9223372036854775808,18446744073709551615,18446744073709551616]',
    '[-9223372036854775808,18446744073709551615,1.8446744073709552e19]',
  ],
  ['[1.0,1E2,-0,0.10,1e16,1e-7]', '[1.0,100.0,-0.0,0.1,1e16,1e-7]'],
  ['"\\ud83d\\ude00\\/\\u0001\\n\\"\\\\"', utf8('"😀/\\u0001\\n\\"\\\\"')],
  ['['.repeat(128) + ']'.repeat(128), '['.repeat(128) + ']'.repeat(128)],
])('JSON is stored exactly: %.60s', (text, expected) => {
  expect(stored(text)).toBe(expected);
});

test.each(['', '01', '1.', '[1,]', '{"a"}', '{a:1}', '"\\x"', '"\n"', '"a\\"', '"\\ud83d"', '1e999', 'nul', '1 1'])(
  '%j is rejected',
  (text) => {
    expect(stored(text)).toEqual(error('at line 1 column'));
  },
);

test('a document cannot get too deep, or invalid UTF-8', () => {
  const driver = new Driver();
  expect(stored('['.repeat(100_000))).toEqual(error('128 levels'));
  expect(driver.run('JSON.SET', 'k', '$', Buffer.of(0x22, 0xff, 0x22))).toEqual(error('UTF-8'));
  driver.run('JSON.SET', 'k', '$', '['.repeat(128) + ']'.repeat(128));
  expect(driver.run('JSON.ARRAPPEND', 'k', `$${'[0]'.repeat(127)}`, '[]')).toEqual(error('128 levels'));
  expect(driver.line('JSON.RESP k')).toEqual(error('100 levels'));
});

test('no path or regular expression runs without end', () => {
  const driver = new Driver();
  driver.run('JSON.SET', 'k', '$', `["${'a'.repeat(50_000)}!"]`);
  expect(driver.run('JSON.GET', 'k', '$[?(@ =~ "^(a+)+$")]')).toBe('[]');
  expect(driver.run('JSON.GET', 'k', '$[?(@ =~ "(a?){1000}b")]')).toEqual(error('too many steps'));
  driver.run('JSON.SET', 'k', '$', '['.repeat(100) + ']'.repeat(100));
  expect(driver.run('JSON.GET', 'k', `$${'..*'.repeat(9)}`)).toEqual(error('too many steps'));
});

test('a value that is copied to many places must fit into the data limit', () => {
  const driver = new Driver();
  driver.dataBytesMax = 1024 * 1024;
  driver.run('JSON.SET', 'k', '$', JSON.stringify(new Array(1000).fill(0)));
  expect(driver.run('JSON.SET', 'k', '$[*]', `"${'x'.repeat(2000)}"`)).toEqual(error('OOM'));
  expect(driver.line('JSON.GET k $[0,-1]')).toBe('[0,0]');
});

test('integers of 64 bits stay exact in sums', () => {
  const driver = new Driver();
  driver.run('JSON.SET', 'k', '$', '[9007199254740992,9223372036854775807,18446744073709551614]');
  expect(driver.line('JSON.NUMINCRBY k $.* 1')).toBe('[9007199254740993,9223372036854775808,18446744073709551615]');
  expect(driver.line('JSON.NUMINCRBY k $.* 1')).toEqual(error('overflow'));
});

test('RESP3 has its own replies, also in scripts and from another member', () => {
  const driver = new Driver();
  driver.line('JSON.SET k $ 1');
  const script = "redis.setresp(3) return {redis.call('JSON.TYPE','k'), redis.call('JSON.NUMINCRBY','k','.',1)}";
  expect(driver.run('EVAL', script, '0')).toEqual([['integer'], [':2']]);
  const reply = driver.state.read(commandOf('JSON.TYPE', 'k'), driver.timeMs);
  expect(readReply(new ByteReader(encodedReply(reply)))).toEqual(reply);
});
