"""Celery: tasks that fail at first, and chords. This process sends them, and a worker in another process runs them."""
import collections, json, os, subprocess, sys, tempfile, threading, time, urllib.parse
from celery import Celery, chord

password = urllib.parse.quote(os.environ['PASSWORD'])
url = f'redis://:{password}@{os.environ["HOST"]}:{os.environ["PORT"]}/0'
app = Celery('celery_jobs', broker=url, backend=url)
log = os.environ.setdefault('JOBS_LOG', os.path.join(tempfile.mkdtemp(), 'jobs'))


def done(name):
    with open(log, 'a') as file:
        file.write(f'{name}\n')


@app.task(bind=True)
def job(self, number):
    if number % 7 == 0 and self.request.retries == 0:
        raise self.retry(countdown=1)
    done(f'job {number}')
    return number


@app.task
def total(numbers, name):
    done(f'chord {name} {sum(numbers)}')


def main():
    stopped = threading.Event()
    threading.Thread(target=lambda: (sys.stdin.read(), stopped.set()), daemon=True).start()
    command = [sys.executable, '-m', 'celery', '-A', 'celery_jobs', 'worker', '--concurrency', '4', '--loglevel', 'ERROR']
    worker = subprocess.Popen(command, cwd=os.path.dirname(__file__), stdin=subprocess.DEVNULL, stdout=sys.stderr)
    sent, number = set(), 0
    while not stopped.is_set() or number < 1000:
        number += 1
        # Celery can't tell whether a job that failed to be sent was stored, and runs it twice if it is sent again. So we don't.
        try:
            if number % 50 == 0:
                chord([job.s(number), job.s(number + 0.5)])(total.s(number))
                sent |= {f'job {number}', f'job {number + 0.5}', f'chord {number} {2 * number + 0.5}'}
            else:
                job.delay(number)
                sent.add(f'job {number}')
        except Exception as error:
            print(f'not sent: {error!r}', file=sys.stderr)
        time.sleep(0.02)
    for _ in range(120):
        with open(log) as file:
            runs = collections.Counter(file.read().splitlines())
        if sent <= runs.keys():
            break
        time.sleep(1)
    worker.terminate()
    worker.wait()
    lost = sorted(sent - runs.keys())
    repeated = [name for name in runs if runs[name] > 1]
    print('lost', lost, 'repeated', repeated, file=sys.stderr)
    print(json.dumps([{'unit': 'tasks', 'sent': len(sent), 'lost': len(lost), 'repeated': len(repeated)}]), flush=True)


if __name__ == '__main__':
    main()
