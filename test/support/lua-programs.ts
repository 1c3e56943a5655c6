/**
 * Random Lua programs, to compare two engines. Each returns a list of strings with everything that it has seen, including errors and
 * the order of `pairs`. They always end, and don't depend on addresses.
 */

export interface ProgramChoices {
  /** Also use what C leaves undefined or versions of Redis disagree on, and the numbers of objects. Only engines of Quorate agree on these. */
  readonly isQuorateOnly?: boolean;
  /** Hide the order of the keys of tables. Valkey hashes strings differently from Redis. */
  readonly isUnordered?: boolean;
}

const PRELUDE = String.raw`local log = {}
local function show(v, depth)
  if type(v) == 'number' then return v ~= v and 'NaN' or v == 0 and '0' or string.format('%.17g', v) end
  if type(v) == 'string' then return '"' .. v:gsub('0x%x+', 'ADDRESS') .. '"' end
  if type(v) ~= 'table' then return type(v) == 'boolean' and tostring(v) or type(v) end
  if depth > 2 then return 'table' end
  local parts = {}
  for k, each in next, v do parts[#parts + 1] = show(k, 3) .. '=' .. show(each, depth + 1) end
  if isUnordered then table.sort(parts) end
  return '{' .. #v .. ':' .. table.concat(parts, ',') .. '}'
end
local function note(...)
  local parts = {}
  for i = 1, select('#', ...) do parts[i] = show((select(i, ...)), 0) end
  if #log < 300 then log[#log + 1] = table.concat(parts, ' ') end
  return ...
end
local events = {}
for _, name in ipairs{'add', 'sub', 'mul', 'div', 'mod', 'pow', 'unm', 'concat', 'eq', 'lt', 'call', 'index', 'newindex'} do
  events['__' .. name] = function(_, b) note(name) return type(b) ~= 'table' and b or 1 end
end
local function object() return setmetatable({}, events) end
`;

const NUMBERS =
  '0 1 2 3 4 5 7 8 9 16 17 100 255 256 1000 0.5 0.1 2.5 1e15 123456789012345 1e-5 3.14159 0x10 65536 4294967296'.split(' ');
const STRINGS =
  String.raw`""|"a"|"b"|"key"|"10"|" 0x1p4 "|"1e2"|"x y"|"hello world"|"a,b,,c"|"(a(b)c)"|"A\0z\200"|[[]=]]|'\n"/\\'|"n"`.split(
    '|',
  );
const PATTERN_PARTS =
  '%a %d %s %w %W %p . a b o [a-c] [^,] [%a_] []] ( ) () %1 %b() %f[%w] * + - ? ^ $ % [ , (%w+) (.-) (.)'.split(' ');
const JSON_PARTS =
  String.raw`{ } [ ] : , "a" "b": "\u00e9\n" "\ud83d\ude00" "\ud83d" "\x" " 1 -2.5e3 0x1f +1 01 nan Infinity true null nul [1,2,3] {"k":1,"id":[]}`.split(
    ' ',
  );
const TOKENS =
  String.raw`and end do if then else for in local function return break repeat until x y = == , ; ( ) { } [ ] . .. ... : - # 1 1e 0x "s" 's [==[ ]] ]==] [=[ -- --[==[ ~ \ "\300"`.split(
    ' ',
  );

class Generator {
  readonly #choices: ProgramChoices;
  #state: number;
  #variables: string[] = [];
  #names = 0;

  constructor(seed: number, choices: ProgramChoices) {
    this.#state = Math.imul(seed + 1, 0x9e3779b1);
    this.#choices = choices;
  }

  below(count: number): number {
    this.#state = (Math.imul(this.#state, 1664525) + 1013904223) | 0;
    return Math.floor(((this.#state >>> 8) / 2 ** 24) * count);
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[this.below(items.length)] as Item;
  }

  oneOf(...makers: readonly (() => string)[]): string {
    return this.pick(makers)();
  }

  some(countMax: number, make: () => string, separator: string): string {
    return Array.from({ length: this.below(countMax + 1) }, make).join(separator);
  }

  /** A line break here and there tests the lines in error messages. */
  space = (): string => (this.below(8) === 0 ? '\n' : ' ');
  small = (): string => String(this.below(12) - 2);
  string = (): string => this.pick(STRINGS);
  variable = (): string => this.pick([...this.#variables, 't', 'u']);
  pattern = (): string => JSON.stringify(this.some(4, () => this.pick(PATTERN_PARTS), ''));
  key = (): string =>
    this.oneOf(
      this.small,
      this.small,
      this.number,
      this.string,
      () => `"k${this.below(30)}"`,
      () => this.pick(['true', 'false']),
    );
  number = (): string =>
    this.oneOf(
      () => this.pick(NUMBERS),
      () => this.pick(NUMBERS),
      () => `${this.below(100000)}.${this.below(1000)}`,
      () => `(${this.below(2000) - 1000} / ${1 + this.below(64)})`,
    );

  table(depth: number): string {
    const field = (): string =>
      this.oneOf(
        () => this.expression(depth - 1),
        () => this.expression(0),
        () => `k${this.below(30)} = ${this.expression(depth - 1)}`,
        () => `[ ${this.key()} ] = ${this.expression(0)}`,
      );
    return `{${this.some(this.pick([2, 5, 20]), field, `,${this.space()}`)}}`;
  }

  expression(depth: number): string {
    if (depth <= 0)
      return this.oneOf(this.number, this.small, this.string, this.variable, this.variable, () =>
        this.pick(['nil', 'true', 'false']),
      );
    const inner = (): string => this.expression(depth - 1);
    const numeric = (): string => this.oneOf(this.number, this.number, this.small, inner);
    return this.oneOf(
      () => `(${numeric()} ${this.pick(['+', '-', '*', '/', '%'])}${this.space()}${numeric()})`,
      () => `(${inner()} ${this.pick(['==', '~=', 'and', 'or'])}${this.space()}${inner()})`,
      () => `(${numeric()} ${this.pick(['<', '<=', '>', '>='])} ${numeric()})`,
      () => `(${this.string()} .. ${this.number()} ..${this.space()}${this.oneOf(this.string, inner)})`,
      () => `(${this.pick(['not', 'not', '-', '#'])} ${this.variable()})`,
      () =>
        `${this.variable()}${this.space()}${this.oneOf(
          () => `.k${this.below(30)}`,
          () => `[ ${this.key()} ]`,
        )}`,
      () => `note(${this.some(3, inner, `,${this.space()}`)}${this.space()})`,
      () =>
        `(function(...) ${this.pick(['return ...', 'return select("#", ...), ...', 'return arg', 'return (...)', 'return {..., ...}'])} end)(${this.some(3, inner, ', ')})`,
      () => this.table(depth),
      () => this.pick(['object()', `${this.variable()}(1)`, `${this.variable()}:len()`, `2 ^ ${this.small()}`]),
      () => this.library(depth),
      () => this.library(depth),
    );
  }

  library(depth: number): string {
    const any = (): string => this.expression(depth - 1);
    const text = (): string => this.oneOf(this.string, this.string, this.string, this.number, any);
    const flags = (): string =>
      this.some(2, () => this.pick(['-', '+', ' ', '#', '0']), '') +
      this.pick(['', '', '5', '12']) +
      this.pick(['', '.0', '.2', '.14']);
    const unsigned = (): string => (this.#choices.isQuorateOnly ? this.number() : String(this.below(70000)));
    const layout = (): string =>
      JSON.stringify(this.some(4, () => this.pick('> < !4 b B h H i I2 i3 l d f x s c2 c0 q'.split(' ')), ''));
    return this.oneOf(
      () => `string.${this.pick(['sub', 'byte'])}(${text()}, ${this.small()}${this.pick(['', `, ${this.small()}`])})`,
      () => `string.${this.pick(['upper', 'lower', 'reverse', 'len', 'rep', 'char'])}(${text()}, ${this.small()})`,
      () =>
        `string.${this.pick(['find', 'match'])}(${text()}, ${this.pattern()}${this.pick(['', '', ', 2', ', -3', ', 1, true'])})`,
      () =>
        `(${this.string()}):gsub(${this.pattern()}, ${this.pick(['"<%0>"', '"%1%%"', '"%2"', 'note', 't', '{a = 1}', '"", 2'])})`,
      () => `string.gmatch(${this.string()}, ${this.pattern()})()`,
      () => `string.format("%${flags()}${this.pick(['d', 'i', 'f', 'e', 'g', 'G', 'E'])}|", ${this.number()})`,
      () =>
        `string.format("%${flags()}${this.pick(['x', 'X', 'o', 'u'])}|%${this.pick(['s', 'q', '5s', '-5.2s', 'y'])}", ${unsigned()}, ${text()})`,
      () => `tostring(${this.number()} ${this.pick(['*', '/'])} 3 * ${this.number()})`,
      () => `tonumber(${text()}${this.pick(['', '', ', 16', ', 2', ', 36', ', 99'])})`,
      () =>
        `math.${this.pick(['floor', 'ceil', 'abs', 'modf', 'frexp', 'fmod', 'max', 'min', 'ldexp', 'deg'])}(${this.number()}, ${this.small()} + 3)`,
      () =>
        `bit.${this.pick(['band', 'bor', 'bxor', 'lshift', 'rshift', 'arshift', 'rol', 'ror', 'bswap', 'tohex', 'tobit'])}(${this.number()}, ${this.small()})`,
      () => `table.${this.pick(['remove', 'getn', 'maxn'])}(${this.variable()}${this.pick(['', `, ${this.small()}`])})`,
      () => `table.concat({${this.some(4, text, ', ')}}, ${this.string()})`,
      () =>
        `${this.pick(['unpack', 'type', 'getmetatable', 'assert', ...(this.#choices.isUnordered ? [] : ['next', 'cjson.encode', 'cmsgpack.pack'])])}(${this.oneOf(this.variable, any)})`,
      () =>
        `select(${this.small()}, ${this.some(3, any, ', ')}${this.pick(['', ' nil'])})`
          .replace(', )', ')')
          .replace(/(\S) nil\)$/, '$1)'),
      () => `cjson.decode(${JSON.stringify(this.some(5, () => this.pick(JSON_PARTS), ''))})`,
      () => `cjson.decode(cjson.encode(${this.table(depth)}))`,
      () => `cmsgpack.unpack(cmsgpack.pack(${this.table(depth)}, ${any()}):sub(1, ${this.pick(['-1', '-1', '-2'])}))`,
      () =>
        `struct.unpack(${layout()}, struct.pack(${layout()}, ${this.some(4, () => this.oneOf(this.small, this.small, this.string), ', ') || '1'}))`,
      () => `${this.pick(['pcall', 'xpcall'])}(function() error(${any()}, ${this.below(4)}) end, note)`,
      () => `loadstring(${JSON.stringify(this.some(7, () => this.pick(TOKENS) + this.space(), ''))})`,
      () =>
        `redis.pcall("echo", ${this.#choices.isQuorateOnly ? this.oneOf(any, () => `${this.number()} / 7 * 10 ^ ${this.small()}`) : this.string()})`,
      () =>
        this.#choices.isQuorateOnly
          ? this.pick(['math.random()', 'math.random(100)', 'tostring({}):sub(-5)', '{[{}] = 1, [{}] = 2, [object] = 3}'])
          : any(),
    );
  }

  block(depth: number, declared: readonly string[] = []): string {
    const outer = this.#variables;
    this.#variables = [...outer, ...declared];
    const statements = Array.from({ length: 1 + this.below(4) }, () => `${this.statement(depth)};`);
    this.#variables = outer;
    return statements.join('\n');
  }

  statement(depth: number): string {
    const name = `v${this.#names++}`;
    const value = (): string => this.expression(2);
    const table = (): string => this.pick(['t', 'u']);
    const simple = [
      () => `note(${value()})`,
      () => `note(pcall(function() return ${this.library(2)} end))`,
      () => `${table()}[ ${this.key()} ] = ${this.oneOf(this.small, () => 'nil')}`,
      () =>
        `for i = ${this.small()}, ${this.below(40)}, ${1 + this.below(3)} do ${table()}[${this.pick(['i', 'i * 2', '"k" .. i', 'i / 4'])}] = ${this.pick(['i', 'i', 'nil'])} end`,
      () => `table.insert(${table()}, ${this.pick(['', `${this.small()}, `])}${this.small()})`,
      () =>
        `local s = {${this.some(14, () => `{${this.below(4)}, ${this.#names++}}`, ', ')}} table.sort(s, function(a, b) return a[1] ${this.pick(['<', '>', '<', '<='])} b[1] end) note(s)`,
      () => {
        const statement = `local ${name}, ${name}b = ${value()}${this.pick(['', `, ${value()}`])}`;
        this.#variables = [...this.#variables, name, `${name}b`];
        return statement;
      },
      () =>
        this.#variables.length === 0
          ? 'note(t, u)'
          : `${this.pick(this.#variables)}, ${this.variable()}.k1, ${this.pick(this.#variables)} = ${this.variable()}, ${value()}`,
    ];
    if (depth <= 0 || this.below(2) === 0) return this.oneOf(...simple);
    const block = (...declared: string[]): string => this.block(depth - 1, declared);
    return this.oneOf(
      () => `if ${value()} then ${block()} elseif ${value()} then ${block()} else ${block()} end`,
      () => `for ${name} = ${this.pick(['1, 2', '2, 1, -1', '0, 0.25, 0.1', '"1", 1', '1, {}'])} do ${block(name)} end`,
      () =>
        `for ${name}, ${name}b in ${this.pick(['pairs', 'ipairs'])}({1, 2, a = 3}) do ${block(name, `${name}b`)} if ${value()} then break end end`,
      () => `for k in pairs(${table()}) do if ${this.pick(['true', 'type(k) == "number"'])} then t[k] = nil end end`,
      () => `local n${name} = 0 repeat local done = n${name} > 0 n${name} = n${name} + 1 ${block()} until done`,
      () => `local function f${name}(${name}) ${block(name)} return ${value()} end note(pcall(f${name}, ${value()}))`,
      () =>
        `local c${name} = coroutine.create(function(${name}) ${block(name)} note(coroutine.yield(${value()})) ${block(name)} return coroutine.yield() end)
         for i = 1, 4 do note(coroutine.resume(c${name}, i)) note(coroutine.status(c${name})) end`,
    );
  }
}

export function luaProgram(seed: number, choices: ProgramChoices = {}): string {
  const generator = new Generator(seed, choices);
  const parts = Array.from({ length: 12 }, () => `note(pcall(function()\n${generator.block(2)}\nend))\nnote(t, u)`);
  return `local isUnordered = ${choices.isUnordered === true} ${PRELUDE}local t, u = {}, ${generator.table(0).replaceAll(/\b[tu]\b/g, '1')}\n${parts.join('\n')}\nreturn log`;
}
