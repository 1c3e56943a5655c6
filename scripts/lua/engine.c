/*
 * The script engine: Lua 5.1 with the functions that Redis gives to scripts. src/scripting/engine.ts calls it.
 *
 * Before every run, the engine restores the memory of this program from an image. So nothing needs to be freed at the end of a run,
 * and a run can be abandoned at any point by throwing an exception of JavaScript through it.
 */
#include <ctype.h>
#include <float.h>
#include <math.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "fpconv_dtoa.h"
#include "lauxlib.h"
#include "lua.h"
#include "lualib.h"
#include "lstate.h"

#define EXPORT(name) __attribute__((export_name(#name)))
#define HOST(name) __attribute__((import_module("host"), import_name(#name)))

int luaopen_cjson(lua_State *L);
int luaopen_struct(lua_State *L);
int luaopen_cmsgpack(lua_State *L);
int luaopen_bit(lua_State *L);

/* ---- Functions of engine.ts ---- */

enum { OUT_OF_STEPS = 1, OUT_OF_MEMORY = 2, PANIC = 3, REPLY_TOO_LONG = 4, HOST_OUT_OF_MEMORY = 5 };
HOST(stop) _Noreturn void host_stop(int reason, int line);
/* Runs a command. The reply is in the buffer that `reserve` returned. */
HOST(call) const unsigned char *host_call(const void *command, size_t length);
/* Whether the caller may run a command: 0, 1, or 2 if there is no such command. */
HOST(permits) int host_permits(const void *command, size_t length);
HOST(log) void host_log(int level, const char *text, size_t length);
HOST(sha1) void host_sha1(const char *text, size_t length, char *digest);

/* ---- Steps ---- */

int quorate_steps = INT32_MAX;
unsigned int quorate_ids = 0;
static int steps_max = INT32_MAX;

static int current_line(lua_State *L) {
  lua_Debug ar;
  if (L == NULL) return 0;
  for (int level = 0; lua_getstack(L, level, &ar); level++) {
    lua_getinfo(L, "Sl", &ar);
    if (ar.currentline > 0) return ar.currentline;
  }
  return 0;
}

static lua_State *main_state;

void quorate_out_of_steps(lua_State *L) { host_stop(OUT_OF_STEPS, current_line(L)); }

void quorate_charge(unsigned int steps) {
  if (steps > (unsigned int)INT32_MAX || (quorate_steps -= (int)steps) < 0) quorate_out_of_steps(main_state);
}

/* ---- Memory ----
 * Blocks are taken from the top of the memory, or from the free blocks of the same size class. Lua passes the old size of a block,
 * so blocks have no header. */

static _Noreturn void out_of_memory(void) { host_stop(OUT_OF_MEMORY, current_line(main_state)); }

#define PAGE 65536
/* 64 classes in steps of 8 bytes, then 4 for each doubling. */
#define CLASSES 160
extern unsigned char __heap_base;
static char *heap_top;
static void *free_blocks[CLASSES];
static size_t bytes_used;
static size_t bytes_max = 1u << 30;
static char *top_max = (char *)(1u << 30);

static int size_class(size_t size, size_t *rounded) {
  if (size <= 512) {
    *rounded = (size + 7) & ~(size_t)7;
    return (int)((size + 7) >> 3) - 1;
  }
  int shift = 31 - __builtin_clz((unsigned int)(size - 1)) - 2;
  size_t quarters = ((size - 1) >> shift) + 1;
  *rounded = quarters << shift;
  return 64 + (shift - 7) * 4 + (int)quarters - 5;
}

static void *take(size_t size) {
  size_t rounded;
  if (size > bytes_max || (bytes_used += size) > bytes_max) out_of_memory();
  quorate_charge((unsigned int)(size / 32));
  int class = size_class(size, &rounded);
  void *block = free_blocks[class];
  if (block != NULL) {
    free_blocks[class] = *(void **)block;
    return block;
  }
  block = heap_top;
  if (rounded > (size_t)(top_max - heap_top)) out_of_memory();
  heap_top += rounded;
  size_t end = __builtin_wasm_memory_size(0) * PAGE;
  if ((size_t)heap_top > end) {
    size_t pages = ((size_t)heap_top - end + PAGE - 1) / PAGE;
    if (pages < 16) pages = 16;
    if (__builtin_wasm_memory_grow(0, pages) == (size_t)-1) host_stop(HOST_OUT_OF_MEMORY, 0);
  }
  return block;
}

static void give(void *block, size_t size) {
  size_t rounded;
  int class = size_class(size, &rounded);
  bytes_used -= size;
  if ((char *)block + rounded == heap_top) heap_top = block;
  else {
    *(void **)block = free_blocks[class];
    free_blocks[class] = block;
  }
}

static void *reallocate(void *unused, void *block, size_t old, size_t size) {
  (void)unused;
  if (size == 0) {
    if (old != 0) give(block, old);
    return NULL;
  }
  if (old == 0) return take(size);
  size_t old_rounded, rounded;
  size_class(old, &old_rounded);
  size_class(size, &rounded);
  if (old_rounded == rounded) {
    if (size > old && bytes_used + (size - old) > bytes_max) out_of_memory();
    bytes_used += size - old;
    return block;
  }
  void *moved = take(size);
  memcpy(moved, block, old < size ? old : size);
  give(block, old);
  return moved;
}

size_t quorate_product(size_t length, size_t count) {
  unsigned long long product = (unsigned long long)length * count;
  if (product > bytes_max) out_of_memory();
  return (size_t)product;
}

size_t quorate_threshold(size_t live, size_t wanted) {
  size_t room = live < bytes_max ? (bytes_max - live) / 2 : 0;
  return wanted < live + room ? wanted : live + room;
}

/* cjson allocates its buffers with malloc. */
void *malloc(size_t size) {
  if (size > (1u << 30)) out_of_memory();
  size_t *block = take(size + 8);
  *block = size + 8;
  return block + 2;
}

void free(void *pointer) {
  size_t *block = (size_t *)pointer - 2;
  if (pointer != NULL) give(block, *block);
}

void *realloc(void *pointer, size_t size) {
  if (pointer == NULL) return malloc(size);
  if (size > (1u << 30)) out_of_memory();
  size_t *block = (size_t *)pointer - 2;
  block = reallocate(NULL, block, *block, size + 8);
  *block = size + 8;
  return block + 2;
}

/* ---- Numbers ---- */

double quorate_nan(double number) {
  /* x86 computes 0/0 as a negative NaN, which Redis prints as "-nan". Other processors have a positive one. */
  return number == number ? number : -__builtin_nan("");
}

long long quorate_integer(double number) {
  return number >= -0x1p63 && number < 0x1p63 ? (long long)number : INT64_MIN;
}

static int integer_text(char *text, long long value) {
  char digits[24];
  int length = 0, count = 0;
  unsigned long long rest = value < 0 ? -(unsigned long long)value : (unsigned long long)value;
  do digits[count++] = (char)('0' + rest % 10);
  while ((rest /= 10) != 0);
  if (value < 0) text[length++] = '-';
  while (count > 0) text[length++] = digits[--count];
  text[length] = '\0';
  return length;
}

int quorate_number_text(char *text, double number) {
  if (number > -1e14 && number < 1e14 && number == (double)(long long)number && (number != 0 || !signbit(number)))
    return integer_text(text, (long long)number);
  return sprintf(text, "%.14g", quorate_nan(number));
}

double quorate_text_number(const char *text, char **end) {
  const char *at = text;
  long long value = 0;
  while (*at >= '0' && *at <= '9' && at - text < 15) value = value * 10 + (*at++ - '0');
  /* With up to 15 digits, both operands of the division are exact, so it rounds as strtod does (Clinger 1990). */
  double scale = 1;
  if (at != text && *at == '.')
    for (at++; *at >= '0' && *at <= '9' && at - text < 16; scale *= 10) value = value * 10 + (*at++ - '0');
  if (at != text && *at == '\0') {
    *end = (char *)at;
    return (double)value / scale;
  }
  return strtod(text, end);
}

void quorate_pointer_text(char *text, const void *pointer) {
  if (pointer == NULL) strcpy(text, "(nil)");
  else sprintf(text, "0x%012lx", (unsigned long)pointer);
}

/* The generator of Redis, which is that of drand48. */
static uint64_t random_state;

static double next_random(void) {
  random_state = (random_state * 0x5DEECE66DULL + 0xB) & 0xFFFFFFFFFFFFULL;
  return (double)((random_state >> 17) % INT32_MAX) / INT32_MAX;
}

static int math_random(lua_State *L) {
  double r = next_random();
  int low = 1, high;
  switch (lua_gettop(L)) {
    case 0: lua_pushnumber(L, r); return 1;
    case 1:
      high = luaL_checkint(L, 1);
      luaL_argcheck(L, 1 <= high, 1, "interval is empty");
      break;
    case 2:
      low = luaL_checkint(L, 1);
      high = luaL_checkint(L, 2);
      luaL_argcheck(L, low <= high, 2, "interval is empty");
      break;
    default: return luaL_error(L, "wrong number of arguments");
  }
  lua_pushnumber(L, floor(r * ((double)high - low + 1)) + low);
  return 1;
}

static int math_randomseed(lua_State *L) {
  random_state = ((uint64_t)(uint32_t)luaL_checkint(L, 1) << 16) + 0x330E;
  return 0;
}

/* ---- Output: values for engine.ts ----
 * A tag, then the value. Lengths and counts are little-endian. */

/* Small texts pass through the part of the stack that is never used, which images leave out. It has 2 MiB (build.sh). */
#define SCRATCH_BYTES (512 * 1024)
#define INPUT_SCRATCH ((unsigned char *)1024)
#define OUTPUT_SCRATCH ((char *)1024 + SCRATCH_BYTES)

enum {
  T_NULL, T_INTEGER, T_BULK, T_SIMPLE, T_ERROR, T_DOUBLE, T_TRUE, T_FALSE, T_VERBATIM, T_ARRAY, T_MAP, T_SET, T_BIG_NUMBER,
  /* Only from commands to scripts: see Reply in src/shared/reply.ts. */
  T_PAIRS, T_KEYED, T_NULL_ARRAY
};

static struct { char *bytes; size_t length, capacity; } output = {OUTPUT_SCRATCH, 0, SCRATCH_BYTES};

static char *extend(size_t count) {
  if (count > (1u << 30)) out_of_memory();
  size_t needed = output.length + count;
  if (needed > output.capacity) {
    size_t capacity = needed > output.capacity * 2 ? needed : output.capacity * 2;
    if (output.bytes == OUTPUT_SCRATCH) output.bytes = memcpy(malloc(capacity), OUTPUT_SCRATCH, output.length);
    else output.bytes = realloc(output.bytes, capacity);
    output.capacity = capacity;
  }
  char *at = output.bytes + output.length;
  output.length = needed;
  return at;
}

static void put_tag(int tag) { *extend(1) = (char)tag; }
static void put_count(size_t count) {
  uint32_t value = (uint32_t)count;
  memcpy(extend(4), &value, 4);
}
static void put_number(double number) { memcpy(extend(8), &number, 8); }
static void put_bytes(const char *bytes, size_t length) {
  put_count(length);
  memcpy(extend(length), bytes, length);
}
static void put_text(int tag, const char *text) {
  put_tag(tag);
  put_bytes(text, strlen(text));
}

EXPORT(output_bytes) const char *output_bytes(void) { return output.bytes; }
EXPORT(output_length) size_t output_length(void) { return output.length; }

/* ---- Input: a buffer that engine.ts fills ---- */

static struct { unsigned char *bytes; size_t capacity; } input = {INPUT_SCRATCH, SCRATCH_BYTES};

EXPORT(reserve) unsigned char *reserve(size_t length) {
  if (length > input.capacity) {
    if (input.bytes != INPUT_SCRATCH) free(input.bytes);
    input.bytes = malloc(length);
    input.capacity = length;
  }
  return input.bytes;
}

static uint32_t get_count(const unsigned char **at) {
  uint32_t value;
  memcpy(&value, *at, 4);
  *at += 4;
  return value;
}

static double get_number(const unsigned char **at) {
  double value;
  memcpy(&value, *at, 8);
  *at += 8;
  return value;
}

static void push_bytes(lua_State *L, const unsigned char **at) {
  uint32_t length = get_count(at);
  lua_pushlstring(L, (const char *)*at, length);
  *at += length;
}

/* ---- Replies of commands as Lua values ---- */

static int resp;

static void push_error(lua_State *L, const char *message) {
  /* As Redis: "-CODE text" keeps its code, any other text gets the code ERR. */
  lua_createtable(L, 0, 2);
  if (message[0] != '-') lua_pushfstring(L, "ERR %s", message);
  else if (strchr(message, ' ') == NULL) lua_pushfstring(L, "ERR %s", message + 1);
  else lua_pushstring(L, message + 1);
  size_t length;
  const char *text = lua_tolstring(L, -1, &length);
  size_t trimmed = length;
  while (trimmed > 0 && (text[trimmed - 1] == '\r' || text[trimmed - 1] == '\n')) trimmed--;
  if (trimmed != length) {
    lua_pushlstring(L, text, trimmed);
    lua_remove(L, -2);
  }
  lua_setfield(L, -2, "err");
}

static int raise(lua_State *L, const char *message) {
  push_error(L, message);
  return lua_error(L);
}

static void push_reply(lua_State *L, const unsigned char **at);

/* Without RESP3, maps and sets are flat arrays. */
static void push_items(lua_State *L, const unsigned char **at, int tag) {
  uint32_t count = get_count(at);
  int keyed = resp == 3 && tag != T_ARRAY;
  if (tag == T_MAP && !keyed) count *= 2;
  if (keyed) lua_createtable(L, 0, 1);
  /* Maps and sets start small, because the size changes the order of pairs(). */
  lua_createtable(L, keyed ? 0 : (int)count, 0);
  for (uint32_t index = 1; index <= count; index++) {
    push_reply(L, at);
    if (!keyed) lua_rawseti(L, -2, (int)index);
    else {
      if (tag == T_MAP) push_reply(L, at);
      else lua_pushboolean(L, 1);
      lua_rawset(L, -3);
    }
  }
  if (keyed) lua_setfield(L, -2, tag == T_MAP ? "map" : "set");
}

static void push_reply(lua_State *L, const unsigned char **at) {
  luaL_checkstack(L, 6, "the reply is nested too deeply");
  int tag = *(*at)++;
  switch (tag) {
    case T_NULL: case T_NULL_ARRAY:
      if (resp == 3) lua_pushnil(L);
      else lua_pushboolean(L, 0);
      return;
    case T_INTEGER: lua_pushnumber(L, get_number(at)); return;
    case T_BULK: push_bytes(L, at); return;
    case T_SIMPLE:
      lua_createtable(L, 0, 1);
      push_bytes(L, at);
      lua_setfield(L, -2, "ok");
      return;
    case T_ERROR:
      lua_createtable(L, 0, 4);
      push_bytes(L, at);
      lua_setfield(L, -2, "err");
      lua_pushboolean(L, 1);
      lua_setfield(L, -2, "ignore_error_stats_update");
      return;
    case T_DOUBLE: {
      double number = get_number(at);
      if (resp == 3) {
        lua_createtable(L, 0, 1);
        lua_pushnumber(L, number);
        lua_setfield(L, -2, "double");
        uint32_t length = get_count(at);
        *at += length;
      } else push_bytes(L, at);
      return;
    }
    case T_TRUE: case T_FALSE:
      if (resp == 3) lua_pushboolean(L, tag == T_TRUE);
      else lua_pushnumber(L, tag == T_TRUE);
      return;
    case T_BIG_NUMBER:
      if (resp == 3) {
        lua_createtable(L, 0, 1);
        push_bytes(L, at);
        lua_setfield(L, -2, "big_number");
      } else push_bytes(L, at);
      return;
    case T_VERBATIM:
      if (resp == 3) {
        lua_createtable(L, 0, 1);
        lua_createtable(L, 0, 2);
        push_bytes(L, at);
        lua_setfield(L, -2, "string");
        lua_pushliteral(L, "txt");
        lua_setfield(L, -2, "format");
        lua_setfield(L, -2, "verbatim_string");
      } else push_bytes(L, at);
      return;
    case T_PAIRS: case T_KEYED: {
      if ((tag == T_KEYED) == (resp == 3)) {
        push_items(L, at, T_MAP);
        return;
      }
      uint32_t count = get_count(at);
      lua_createtable(L, (int)count, 0);
      for (uint32_t index = 1; index <= count; index++) {
        lua_createtable(L, 2, 0);
        for (int i = 1; i <= 2; i++) {
          push_reply(L, at);
          lua_rawseti(L, -2, i);
        }
        lua_rawseti(L, -2, (int)index);
      }
      return;
    }
    default: push_items(L, at, tag);
  }
}

/* ---- Lua values as replies ---- */

#define REPLY_DEPTH_MAX 100
/* A table can contain another one many times, and each element becomes an object of JavaScript. */
#define REPLY_ELEMENTS_MAX (512 * 1024)

/* Restoring the image resets this. */
static int reply_elements;

static void put_reply(lua_State *L, int depth);

/* Whether the table at the top has a field of this type. If so, the field is on the stack. */
static int has_field(lua_State *L, const char *name, int type) {
  lua_pushstring(L, name);
  lua_rawget(L, -2);
  if (lua_type(L, -1) == type) return 1;
  lua_pop(L, 1);
  return 0;
}

/* Redis handles these texts as C strings, and replaces line breaks. */
static void put_line(int tag, const char *text) {
  size_t length = strlen(text);
  put_tag(tag);
  put_count(length);
  char *at = extend(length);
  for (size_t i = 0; i < length; i++) at[i] = text[i] == '\r' || text[i] == '\n' ? ' ' : text[i];
}

static void put_table(lua_State *L, int depth) {
  if (has_field(L, "err", LUA_TSTRING)) put_line(T_ERROR, lua_tostring(L, -1));
  else if (has_field(L, "ok", LUA_TSTRING)) put_line(T_SIMPLE, lua_tostring(L, -1));
  else if (has_field(L, "double", LUA_TNUMBER)) {
    put_tag(T_DOUBLE);
    put_number(lua_tonumber(L, -1));
  } else if (has_field(L, "big_number", LUA_TSTRING)) put_line(T_BIG_NUMBER, lua_tostring(L, -1));
  else {
    if (has_field(L, "verbatim_string", LUA_TTABLE)) {
      if (has_field(L, "format", LUA_TSTRING)) {
        lua_pop(L, 1);
        if (has_field(L, "string", LUA_TSTRING)) {
          size_t length;
          const char *text = lua_tolstring(L, -1, &length);
          put_tag(T_VERBATIM);
          put_bytes(text, length);
          lua_pop(L, 2);
          return;
        }
      }
      lua_pop(L, 1);
    }
    int map = has_field(L, "map", LUA_TTABLE);
    uint32_t count = 0;
    if (map || has_field(L, "set", LUA_TTABLE)) {
      put_tag(map ? T_MAP : T_SET);
      size_t at = output.length;
      put_count(0);
      for (lua_pushnil(L); lua_next(L, -2); count++) {
        if (!map) lua_pop(L, 1);
        lua_pushvalue(L, map ? -2 : -1);
        put_reply(L, depth);
        if (map) put_reply(L, depth);
      }
      memcpy(output.bytes + at, &count, 4);
      lua_pop(L, 1);
      return;
    }
    put_tag(T_ARRAY);
    size_t at = output.length;
    put_count(0);
    for (;; count++) {
      lua_rawgeti(L, -1, (int)count + 1);
      if (lua_isnil(L, -1)) break;
      put_reply(L, depth);
    }
    memcpy(output.bytes + at, &count, 4);
  }
  lua_pop(L, 1);
}

/* Takes the value from the top of the stack. */
static void put_reply(lua_State *L, int depth) {
  if (++reply_elements > REPLY_ELEMENTS_MAX) host_stop(REPLY_TOO_LONG, 0);
  quorate_charge(16);
  if (depth > REPLY_DEPTH_MAX || !lua_checkstack(L, 6)) {
    put_text(T_ERROR, "ERR reached lua stack limit");
    lua_pop(L, 1);
    return;
  }
  switch (lua_type(L, -1)) {
    case LUA_TSTRING: {
      size_t length;
      const char *text = lua_tolstring(L, -1, &length);
      put_tag(T_BULK);
      put_bytes(text, length);
      break;
    }
    case LUA_TBOOLEAN:
      if (resp == 3) put_tag(lua_toboolean(L, -1) ? T_TRUE : T_FALSE);
      else if (lua_toboolean(L, -1)) {
        put_tag(T_INTEGER);
        put_number(1);
      } else put_tag(T_NULL);
      break;
    case LUA_TNUMBER:
      put_tag(T_INTEGER);
      put_number((double)quorate_integer(lua_tonumber(L, -1)));
      break;
    case LUA_TTABLE: put_table(L, depth + 1); break;
    default: put_tag(T_NULL);
  }
  lua_pop(L, 1);
}

/* ---- The functions of the table `redis` ---- */

static int running;

/* Writes the arguments to the output. Returns an error, or NULL. */
static const char *put_command(lua_State *L) {
  int count = lua_gettop(L);
  if (count == 0) return "Please specify at least one argument for this redis lib call";
  output.length = 0;
  put_count((size_t)count);
  for (int i = 1; i <= count; i++) {
    char number[32];
    size_t length;
    const char *text = number;
    if (lua_type(L, i) == LUA_TNUMBER) {
      double value = lua_tonumber(L, i);
      if (value >= -0x1p63 && value < 0x1p63 && value == (double)(long long)value) length = integer_text(number, (long long)value);
      else length = fpconv_dtoa(value, number);
    } else text = lua_tolstring(L, i, &length);
    if (text == NULL) return "Lua redis lib command arguments must be strings or integers";
    put_bytes(text, length);
  }
  lua_settop(L, 0);
  quorate_charge(100 + 4 * count + output.length / 16);
  return NULL;
}

static int call_command(lua_State *L, int raises) {
  const char *error = running ? put_command(L) : "redis.call can only be called inside a script";
  if (error != NULL) {
    push_error(L, error);
    return raises ? lua_error(L) : 1;
  }
  const unsigned char *reply = host_call(output.bytes, output.length);
  int failed = *reply == T_ERROR;
  push_reply(L, &reply);
  return failed && raises ? lua_error(L) : 1;
}

static int redis_call(lua_State *L) { return call_command(L, 1); }
static int redis_pcall(lua_State *L) { return call_command(L, 0); }

static int redis_acl_check_cmd(lua_State *L) {
  const char *error = put_command(L);
  if (error != NULL) return raise(L, error);
  int answer = host_permits(output.bytes, output.length);
  if (answer == 2) return raise(L, "Invalid command passed to redis.acl_check_cmd()");
  lua_pushboolean(L, answer);
  return 1;
}

static int redis_sha1hex(lua_State *L) {
  if (lua_gettop(L) != 1) return raise(L, "wrong number of arguments");
  size_t length;
  const char *text = lua_tolstring(L, 1, &length);
  char digest[40];
  if (text == NULL) length = 0;
  quorate_charge(100 + length / 8);
  host_sha1(text, length, digest);
  lua_pushlstring(L, digest, sizeof digest);
  return 1;
}

static int redis_error_reply(lua_State *L) {
  if (lua_gettop(L) != 1 || lua_type(L, 1) != LUA_TSTRING) {
    push_error(L, "wrong number or type of arguments");
    return 1;
  }
  const char *text = lua_tostring(L, 1);
  push_error(L, text[0] == '-' ? text : lua_pushfstring(L, "-%s", text));
  return 1;
}

static int redis_status_reply(lua_State *L) {
  if (lua_gettop(L) != 1 || lua_type(L, 1) != LUA_TSTRING) {
    push_error(L, "wrong number or type of arguments");
    return 1;
  }
  lua_createtable(L, 0, 1);
  lua_pushvalue(L, 1);
  lua_setfield(L, -2, "ok");
  return 1;
}

static int redis_log(lua_State *L) {
  int count = lua_gettop(L);
  if (count < 2) return raise(L, "redis.log() requires two arguments or more.");
  if (!lua_isnumber(L, 1)) return raise(L, "First argument must be a number (log level).");
  int level = (int)lua_tonumber(L, 1);
  if (level < 0 || level > 3) return raise(L, "Invalid debug level.");
  /* While a library is loaded, its functions are in the output. */
  size_t start = output.length;
  for (int i = 2; i <= count; i++) {
    size_t length;
    const char *text = lua_tolstring(L, i, &length);
    if (text == NULL) continue;
    if (i != 2) *extend(1) = ' ';
    memcpy(extend(length), text, length);
  }
  quorate_charge(20 + (output.length - start) / 16);
  host_log(level, output.bytes + start, output.length - start);
  output.length = start;
  return 0;
}

static int redis_setresp(lua_State *L) {
  if (lua_gettop(L) != 1) return raise(L, "redis.setresp() requires one argument.");
  int version = (int)lua_tonumber(L, 1);
  if (version != 2 && version != 3) return raise(L, "RESP version must be 2 or 3.");
  resp = version;
  return 0;
}

/* The log has whole calls of scripts, not their commands, so this changes nothing. */
static int redis_set_repl(lua_State *L) {
  if (lua_gettop(L) != 1) return raise(L, "redis.set_repl() requires two arguments.");
  if (((int)lua_tonumber(L, 1) & ~3) != 0)
    return raise(L, "Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.");
  return 0;
}

static int redis_replicate_commands(lua_State *L) {
  lua_pushboolean(L, 1);
  return 1;
}

static int redis_breakpoint(lua_State *L) {
  lua_pushboolean(L, 0);
  return 1;
}

static int redis_debug(lua_State *L) {
  (void)L;
  return 0;
}

/* Redis' pcall returns the text of an error that is a table. */
static int base_pcall(lua_State *L) {
  int count = lua_gettop(L);
  lua_pushboolean(L, 1);
  lua_insert(L, 1);
  if (lua_pcall(L, count - 1, LUA_MULTRET, 0)) {
    lua_remove(L, 1);
    if (lua_istable(L, -1)) {
      lua_getfield(L, -1, "err");
      if (lua_isstring(L, -1)) lua_replace(L, -2);
    }
    lua_pushboolean(L, 0);
    lua_insert(L, 1);
  }
  return lua_gettop(L);
}

/* A constant, because the real number depends on how this program was compiled. */
static int base_collectgarbage(lua_State *L) {
  static const char *const options[] = {"stop", "restart", "collect", "count", "step", "setpause", "setstepmul", NULL};
  int option = luaL_checkoption(L, 1, "collect", options);
  luaL_optint(L, 2, 0);
  if (option == 4) lua_pushboolean(L, 1);
  else lua_pushnumber(L, option == 3 ? 64 : option == 5 || option == 6 ? 200 : 0);
  return 1;
}

static int base_gcinfo(lua_State *L) {
  lua_pushinteger(L, 64);
  return 1;
}

/* ---- Functions of libraries ---- */

static int loading;

static const struct { const char *name; int bit; } function_flags[] = {
  {"no-writes", 1}, {"allow-oom", 2}, {"allow-stale", 4}, {"no-cluster", 8}, {"allow-cross-slot-keys", 16},
};

static int read_flags(lua_State *L, int *flags) {
  for (int i = 1;; i++) {
    lua_pushnumber(L, i);
    lua_gettable(L, -2);
    if (lua_isnil(L, -1)) break;
    const char *text = lua_isstring(L, -1) ? lua_tostring(L, -1) : "";
    size_t known = 0, count = sizeof function_flags / sizeof *function_flags;
    while (known < count && strcasecmp(function_flags[known].name, text) != 0) known++;
    if (known == count) return 0;
    *flags |= function_flags[known].bit;
    lua_pop(L, 1);
  }
  lua_pop(L, 1);
  return 1;
}

/* Reads the named arguments of the table at 1 into the stack at 2 (name), 3 (callback) and 4 (description). */
static const char *read_named(lua_State *L, int *flags) {
  if (!lua_istable(L, 1))
    return "calling redis.register_function with a single argument is only applicable to Lua table (representing named arguments).";
  lua_settop(L, 4);
  for (lua_pushnil(L); lua_next(L, 1); lua_pop(L, 1)) {
    if (!lua_isstring(L, -2)) return "named argument key given to redis.register_function is not a string";
    if (lua_type(L, -2) != LUA_TSTRING) return "unknown argument given to redis.register_function";
    const char *key = lua_tostring(L, -2);
    int slot;
    if (strcasecmp(key, "function_name") == 0) {
      if (!lua_isstring(L, -1)) return "function_name argument given to redis.register_function must be a string";
      slot = 2;
    } else if (strcasecmp(key, "description") == 0) {
      if (!lua_isstring(L, -1)) return "description argument given to redis.register_function must be a string";
      slot = 4;
    } else if (strcasecmp(key, "callback") == 0) {
      if (!lua_isfunction(L, -1)) return "callback argument given to redis.register_function must be a function";
      slot = 3;
    } else if (strcasecmp(key, "flags") == 0) {
      if (!lua_istable(L, -1)) return "flags argument to redis.register_function must be a table representing function flags";
      if (!read_flags(L, flags)) return "unknown flag given";
      continue;
    } else return "unknown argument given to redis.register_function";
    lua_pushvalue(L, -1);
    lua_replace(L, slot);
  }
  if (lua_isnil(L, 2)) return "redis.register_function must get a function name argument";
  if (lua_isnil(L, 3)) return "redis.register_function must get a callback argument";
  return NULL;
}

static const char *read_positional(lua_State *L) {
  if (!lua_isstring(L, 1)) return "first argument to redis.register_function must be a string";
  if (!lua_isfunction(L, 2)) return "second argument to redis.register_function must be a function";
  lua_pushvalue(L, 1);
  lua_insert(L, 1);
  lua_settop(L, 4);
  return NULL;
}

/* Stores the callback in the registry, and its description in the output. */
static int redis_register_function(lua_State *L) {
  if (!loading) return raise(L, "redis.register_function can only be called on FUNCTION LOAD command");
  int count = lua_gettop(L), flags = 0;
  if (count < 1 || count > 2) return raise(L, "wrong number of arguments to redis.register_function");
  const char *error = count == 1 ? read_named(L, &flags) : read_positional(L);
  if (error != NULL) return raise(L, error);
  size_t length, valid = 0;
  const char *name = lua_tolstring(L, 2, &length);
  while (valid < length && (isalnum((unsigned char)name[valid]) || name[valid] == '_')) valid++;
  if (length == 0 || valid != length)
    return raise(L, "Library names can only contain letters, numbers, or underscores(_) and must be at least one character long");
  lua_getfield(L, LUA_REGISTRYINDEX, "functions");
  lua_pushvalue(L, 2);
  lua_rawget(L, -2);
  if (!lua_isnil(L, -1)) return raise(L, "Function already exists in the library");
  lua_pop(L, 1);
  lua_pushvalue(L, 2);
  lua_pushvalue(L, 3);
  lua_rawset(L, -3);
  put_bytes(name, length);
  put_count((size_t)flags);
  int described = lua_isstring(L, 4);
  put_tag(described);
  const char *description = described ? lua_tolstring(L, 4, &length) : "";
  put_bytes(description, described ? length : 0);
  return 0;
}

/* ---- Starting ---- */

static int missing_global(lua_State *L) {
  if (lua_gettop(L) != 2) luaL_error(L, "Wrong number of arguments to luaProtectedTableError");
  if (!lua_isstring(L, -1)) luaL_error(L, "Second argument to luaProtectedTableError must be a string or number");
  return luaL_error(L, "Script attempted to access nonexistent global variable '%s'", lua_tostring(L, -1));
}

/* Adds the place of an error: that of the caller if a C function failed. */
static int handle_error(lua_State *L) {
  lua_Debug ar;
  int found = lua_getstack(L, 1, &ar);
  if (found) {
    lua_getinfo(L, "nSl", &ar);
    if (strcmp(ar.what, "C") == 0 && (found = lua_getstack(L, 2, &ar))) lua_getinfo(L, "nSl", &ar);
  }
  if (!lua_istable(L, 1)) {
    lua_createtable(L, 0, 3);
    lua_getglobal(L, "tostring");
    lua_pushvalue(L, 1);
    lua_call(L, 1, 1);
    lua_pushfstring(L, "ERR %s", lua_tostring(L, -1));
    lua_setfield(L, -3, "err");
    lua_pop(L, 1);
    lua_replace(L, 1);
  }
  lua_settop(L, 1);
  if (found) {
    lua_pushstring(L, ar.source);
    lua_setfield(L, 1, "source");
    lua_pushinteger(L, ar.currentline);
    lua_setfield(L, 1, "line");
  }
  return 1;
}

static void forbid_missing(lua_State *L) {
  lua_createtable(L, 0, 1);
  lua_pushcfunction(L, missing_global);
  lua_setfield(L, -2, "__index");
  lua_setmetatable(L, -2);
}

/* Makes the table at the top read-only, with everything that can be reached from it. */
static void protect(lua_State *L) {
  if (lua_isreadonlytable(L, -1)) return;
  lua_enablereadonlytable(L, -1, 1);
  lua_checkstack(L, 4);
  for (lua_pushnil(L); lua_next(L, -2); lua_pop(L, 1))
    if (lua_istable(L, -1)) protect(L);
  if (lua_getmetatable(L, -1)) {
    protect(L);
    lua_pop(L, 1);
  }
}

static void set_number(lua_State *L, const char *name, double value) {
  lua_pushnumber(L, value);
  lua_setfield(L, -2, name);
}

static void set_log_and_version(lua_State *L, const char *version, double number) {
  lua_pushcfunction(L, redis_log);
  lua_setfield(L, -2, "log");
  set_number(L, "LOG_DEBUG", 0);
  set_number(L, "LOG_VERBOSE", 1);
  set_number(L, "LOG_NOTICE", 2);
  set_number(L, "LOG_WARNING", 3);
  set_number(L, "REDIS_VERSION_NUM", number);
  lua_pushstring(L, version);
  lua_setfield(L, -2, "REDIS_VERSION");
}

static const luaL_Reg redis_functions[] = {
  {"call", redis_call}, {"pcall", redis_pcall}, {"setresp", redis_setresp}, {"sha1hex", redis_sha1hex},
  {"error_reply", redis_error_reply}, {"status_reply", redis_status_reply}, {"set_repl", redis_set_repl},
  {"acl_check_cmd", redis_acl_check_cmd}, {"breakpoint", redis_breakpoint}, {"debug", redis_debug},
  {"replicate_commands", redis_replicate_commands}, {NULL, NULL},
};

static const luaL_Reg libraries[] = {
  {"", luaopen_base}, {LUA_TABLIBNAME, luaopen_table}, {LUA_STRLIBNAME, luaopen_string}, {LUA_MATHLIBNAME, luaopen_math},
  {"cjson", luaopen_cjson}, {"struct", luaopen_struct}, {"cmsgpack", luaopen_cmsgpack}, {"bit", luaopen_bit},
};

static int panic(lua_State *L) {
  (void)L;
  host_stop(PANIC, 0);
}

EXPORT(start) void start(void) {
  heap_top = (char *)(((uintptr_t)&__heap_base + 15) & ~(uintptr_t)15);
}

/* The input is the version of Redis, such as "7.0.15". */
EXPORT(open) void open_state(void) {
  const unsigned char *at = input.bytes;
  uint32_t length = get_count(&at);
  char version[32] = {0};
  memcpy(version, at, length < 31 ? length : 31);
  int major = 0, minor = 0, patch = 0;
  sscanf(version, "%d.%d.%d", &major, &minor, &patch);
  double number = (major << 16) | (minor << 8) | patch;
  lua_State *L = main_state = lua_newstate(reallocate, NULL);
  lua_atpanic(L, panic);
  for (size_t i = 0; i < sizeof libraries / sizeof *libraries; i++) {
    lua_pushcfunction(L, libraries[i].func);
    lua_pushstring(L, libraries[i].name);
    lua_call(L, 1, 0);
  }
  static const char *const removed[] = {"dofile", "loadfile", "print", "cjson_safe", "cmsgpack_safe", "require", "module", "package"};
  for (size_t i = 0; i < sizeof removed / sizeof *removed; i++) {
    lua_pushnil(L);
    lua_setglobal(L, removed[i]);
  }
  lua_register(L, "pcall", base_pcall);
  lua_register(L, "collectgarbage", base_collectgarbage);
  lua_register(L, "gcinfo", base_gcinfo);
  lua_getglobal(L, "math");
  lua_pushcfunction(L, math_random);
  lua_setfield(L, -2, "random");
  lua_pushcfunction(L, math_randomseed);
  lua_setfield(L, -2, "randomseed");
  lua_pop(L, 1);

  lua_newtable(L);
  for (const luaL_Reg *function = redis_functions; function->name != NULL; function++) {
    lua_pushcfunction(L, function->func);
    lua_setfield(L, -2, function->name);
  }
  set_log_and_version(L, version, number);
  set_number(L, "REPL_NONE", 0);
  set_number(L, "REPL_AOF", 1);
  set_number(L, "REPL_SLAVE", 2);
  set_number(L, "REPL_REPLICA", 2);
  set_number(L, "REPL_ALL", 3);
  lua_setglobal(L, "redis");

  /* While a library is loaded, it only sees these. */
  lua_newtable(L);
  lua_newtable(L);
  lua_pushcfunction(L, redis_register_function);
  lua_setfield(L, -2, "register_function");
  set_log_and_version(L, version, number);
  forbid_missing(L);
  lua_setfield(L, -2, "redis");
  forbid_missing(L);
  protect(L);
  lua_setfield(L, LUA_REGISTRYINDEX, "library globals");
  lua_newtable(L);
  lua_setfield(L, LUA_REGISTRYINDEX, "functions");

  lua_pushvalue(L, LUA_GLOBALSINDEX);
  forbid_missing(L);
  protect(L);
  lua_pop(L, 1);
  lua_pushliteral(L, "");
  if (lua_getmetatable(L, -1)) {
    protect(L);
    lua_pop(L, 1);
  }
  lua_pop(L, 1);
  lua_pushcfunction(L, handle_error);
  lua_gc(L, LUA_GCCOLLECT, 0);
  /* Most scripts end before there is garbage worth collecting. */
  G(L)->GCthreshold = G(L)->totalbytes + 256 * 1024;
}

/* ---- Running ---- */

/* The image has the memory from the first variable to here. Constants and the stack are below. */
EXPORT(image_end) const void *image_end(void) { return heap_top; }
EXPORT(steps) int steps(void) { return steps_max - (quorate_steps < 0 ? 0 : quorate_steps); }
EXPORT(line) int line(void) { return current_line(main_state); }

/* Sets the limits of everything that follows. */
EXPORT(limit) void limit(int steps, size_t bytes) {
  quorate_steps = steps_max = steps;
  bytes_max = bytes_used + bytes;
  /* Freed blocks are only used again for the same size, so the memory can be larger than the sum of the blocks. */
  top_max = heap_top + bytes * 3;
}

/* Compiles the input, and keeps the function on the stack. Returns 0, or 1 if the output is an error. */
EXPORT(compile) int compile(int library) {
  lua_State *L = main_state;
  const unsigned char *at = input.bytes;
  uint32_t length = get_count(&at);
  output.length = 0;
  if (library) {
    /* A table of its own for the globals, so that they can be exchanged after loading. */
    lua_newtable(L);
    lua_newtable(L);
    lua_getfield(L, LUA_REGISTRYINDEX, "library globals");
    lua_setfield(L, -2, "__index");
    lua_pushvalue(L, -1);
    lua_setfield(L, LUA_REGISTRYINDEX, "library metatable");
    lua_setmetatable(L, -2);
    lua_enablereadonlytable(L, -1, 1);
    lua_pushvalue(L, LUA_GLOBALSINDEX);
    lua_setfield(L, LUA_REGISTRYINDEX, "globals");
    lua_replace(L, LUA_GLOBALSINDEX);
  }
  if (luaL_loadbuffer(L, (const char *)at, length, library ? "@user_function" : "@user_script") == 0) return 0;
  put_line(T_ERROR, lua_tostring(L, -1));
  return 1;
}

/* Without metamethods, because nothing would catch their errors. */
static void raw_field(lua_State *L, int index, const char *name) {
  lua_pushvalue(L, index);
  lua_pushstring(L, name);
  lua_rawget(L, -2);
  lua_remove(L, -2);
}

/* Runs the compiled library, which registers its functions. Returns 0, or 1 if the output is an error. */
EXPORT(load) int load(void) {
  lua_State *L = main_state;
  output.length = 0;
  loading = 1;
  int failed = lua_pcall(L, 0, 0, 0);
  loading = 0;
  if (failed) {
    if (lua_istable(L, -1)) raw_field(L, -1, "err");
    else lua_pushfstring(L, "ERR %s", lua_isstring(L, -1) ? lua_tostring(L, -1) : "");
    output.length = 0;
    put_line(T_ERROR, lua_isstring(L, -1) ? lua_tostring(L, -1) : "");
    return 1;
  }
  lua_getfield(L, LUA_REGISTRYINDEX, "library metatable");
  lua_getfield(L, LUA_REGISTRYINDEX, "globals");
  lua_setfield(L, -2, "__index");
  lua_enablereadonlytable(L, -1, 1);
  lua_pop(L, 1);
  return 0;
}

static void push_strings(lua_State *L, const unsigned char **at) {
  uint32_t count = get_count(at);
  lua_createtable(L, (int)count, 0);
  for (uint32_t i = 1; i <= count; i++) {
    push_bytes(L, at);
    lua_rawseti(L, -2, (int)i);
  }
}

static void set_global(lua_State *L, const char *name) {
  lua_enablereadonlytable(L, LUA_GLOBALSINDEX, 0);
  lua_setglobal(L, name);
  lua_enablereadonlytable(L, LUA_GLOBALSINDEX, 1);
}

/* Runs the function on the stack. The input has the name of a function of the library, or nothing; then the keys and the arguments.
 * Returns 0 if the output is a reply, and 1 if it is an error with its place. */
EXPORT(run) int run(double seed) {
  lua_State *L = main_state;
  const unsigned char *at = input.bytes;
  uint64_t mixed = (uint64_t)seed + 0x9E3779B97F4A7C15ULL;
  mixed = (mixed ^ (mixed >> 30)) * 0xBF58476D1CE4E5B9ULL;
  mixed = (mixed ^ (mixed >> 27)) * 0x94D049BB133111EBULL;
  random_state = (mixed ^ (mixed >> 31)) & 0xFFFFFFFFFFFFULL;
  resp = 2;
  running = 1;
  int arguments = 0;
  if (*(const uint32_t *)at != 0) {
    lua_getfield(L, LUA_REGISTRYINDEX, "functions");
    push_bytes(L, &at);
    lua_rawget(L, -2);
    lua_remove(L, -2);
    push_strings(L, &at);
    push_strings(L, &at);
    arguments = 2;
  } else {
    at += 4;
    push_strings(L, &at);
    set_global(L, "KEYS");
    push_strings(L, &at);
    set_global(L, "ARGV");
  }
  int failed = lua_pcall(L, arguments, 1, 1);
  output.length = 0;
  if (!failed) {
    put_reply(L, 0);
    return 0;
  }
  if (!lua_istable(L, -1)) {
    put_line(T_ERROR, lua_isstring(L, -1) ? lua_tostring(L, -1) : "execution failure");
    return 2;
  }
  raw_field(L, -1, "err");
  put_line(T_ERROR, lua_isstring(L, -1) ? lua_tostring(L, -1) : "ERR unknown error");
  raw_field(L, -2, "source");
  raw_field(L, -3, "line");
  int placed = lua_isstring(L, -1) && lua_isstring(L, -2);
  put_tag(placed);
  if (placed) {
    put_bytes(lua_tostring(L, -2), strlen(lua_tostring(L, -2)));
    put_bytes(lua_tostring(L, -1), strlen(lua_tostring(L, -1)));
  }
  return 1;
}
