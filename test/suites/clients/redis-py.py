"""redis-py with its default settings. See measure.ts for the commands that it runs."""
import json, os, sys, threading, time
import redis
from redis.cache import CacheConfig
from redis.cluster import LoadBalancingStrategy

host, modes, tags = os.environ['HOST'], os.environ['MODES'].split(), int(os.environ.get('TAGS', 0))
stopped, reports = threading.Event(), []


def connect(topology, reads, port):
    """A client for writes, and one for reads."""
    options = {'password': os.environ['PASSWORD'], **({'protocol': 3, 'cache_config': CacheConfig()} if reads == 'cache' else {})}
    if topology == 'sentinel':
        sentinel = redis.Sentinel([(host, port)])
        master = sentinel.master_for('mymaster', **options)
        return master, sentinel.slave_for('mymaster', **options) if reads == 'replicas' else master
    if reads == 'replicas':
        options['load_balancing_strategy'] = LoadBalancingStrategy.ROUND_ROBIN_REPLICAS
    client = (redis.RedisCluster if topology == 'cluster' else redis.Redis)(host=host, port=port, **options)
    return client, client


def loop(mode, port):
    topology, _, reads = mode.partition('+')
    client, reader = connect(topology, reads, int(port))
    name = f"{os.environ['NAME']}:{mode}"
    script = client.register_script("redis.call('INCR', KEYS[1]) return redis.call('INCR', KEYS[2])")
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

    number, seen = 0, None
    while not stopped.is_set():
        number += 1
        prefix = prefix_of(number)
        value, count = f'{prefix}:value', f'{prefix}:count'
        is_written = attempt(client.set, value, number)
        if is_written:
            totals['written'] = number
        found = None if reads == 'cache' else attempt(reader.get, value)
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
        else:
            signal = attempt(reader.get, f'{name}:signal')
            if signal not in (None, seen) and attempt(client.set, f'{name}:seen', signal):
                seen = signal
        time.sleep(0.005 * len(modes))
    return json.dumps({'mode': mode, **totals, 'errors': errors})


threads = [threading.Thread(target=lambda word: reports.append(loop(*word.split(':'))), args=[word]) for word in modes]
for thread in threads:
    thread.start()
sys.stdin.read()
stopped.set()
for thread in threads:
    thread.join()
print(*reports, sep='\n', flush=True)
os._exit(0)
