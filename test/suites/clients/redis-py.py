"""redis-py with its default settings. See test/suites/clients/run.ts for the commands that it runs."""
import json, os, sys, threading, time
import redis

is_cluster = os.environ.get('MODE') == 'cluster'
client = (redis.RedisCluster if is_cluster else redis.Redis)(host=os.environ['HOST'], port=int(os.environ['PORT']), password=os.environ['PASSWORD'])
name, tags = os.environ['NAME'], int(os.environ.get('TAGS', 0))
script = client.register_script("redis.call('INCR', KEYS[1]) return redis.call('INCR', KEYS[2])")
stopped = threading.Event()
threading.Thread(target=lambda: (sys.stdin.read(), stopped.set()), daemon=True).start()
errors, totals = {}, {'commands': 0, 'written': 0, 'increments': 0, 'failedIncrements': 0, 'stale': 0, 'longestMs': 0}


def attempt(command, *words):
    began = time.monotonic()
    totals['commands'] += 1
    try:
        return command(*words)
    except Exception as error:
        kind = f'{type(error).__name__}: {str(error)[:40]}'
        errors[kind] = errors.get(kind, 0) + 1
        return None
    finally:
        totals['longestMs'] = max(totals['longestMs'], round((time.monotonic() - began) * 1000))


def increment(times, command, *words):
    totals['failedIncrements' if attempt(command, *words) is None else 'increments'] += times


def batch(is_transaction, first, second):
    with client.pipeline(transaction=is_transaction) as pipeline:
        return pipeline.incr(first).incr(second).execute()


def prefix_of(number):
    return f'{{{name}:{number % tags}}}' if tags else name


number = 0
while not stopped.is_set():
    number += 1
    prefix = prefix_of(number)
    value, count = f'{prefix}:value', f'{prefix}:count'
    is_written = attempt(client.set, value, number)
    if is_written:
        totals['written'] = number
    found = attempt(client.get, value)
    if found is not None and (is_written or not tags) and int(found) < totals['written']:
        totals['stale'] += 1
    increment(1, client.incr, count)
    if tags:
        left, right, other = f'{prefix}:left', f'{prefix}:right', f'{prefix}:other:count'
        is_set = attempt(client.mset, {left: number, right: number})
        both = attempt(client.mget, left, right)
        if is_set and both and both != [b'%d' % number] * 2:
            totals['stale'] += 1
        increment(2, batch, False, count, f'{prefix_of(number + 1)}:count')
        increment(2, batch, True, count, other)
        increment(2, script, [count, other])
    time.sleep(0.005)
print(json.dumps({**totals, 'errors': errors}), flush=True)
os._exit(0)
