"""Runs tasks with Celery, with the server as its broker and as its result backend."""
import json
import os

from celery import Celery, chord

URL = os.environ["REDIS_URL"]
WAIT_SECONDS = 120
app = Celery("tasks", broker=URL, backend=URL)
app.conf.task_acks_late = True


@app.task
def square(number):
    return number * number


@app.task
def total(numbers):
    return sum(numbers)


@app.task(bind=True, max_retries=2, default_retry_delay=0)
def flaky(self):
    if self.request.retries < 2:
        raise self.retry()
    return self.request.retries + 1


@app.task(throws=(ValueError,))
def broken():
    raise ValueError("broken")


def produce():
    def result_of(task, **options):
        return task.get(timeout=WAIT_SECONDS, disable_sync_subtasks=False, **options)

    try:
        print(json.dumps({
            "chord": result_of(chord(square.s(number) for number in range(10))(total.s())),
            "chain": result_of((square.s(3) | square.s()).delay()),
            "attempts": result_of(flaky.delay()),
            "failure": repr(result_of(broken.delay(), propagate=False)),
            "ping": app.control.ping(timeout=WAIT_SECONDS, limit=1),
        }), flush=True)
    finally:
        app.control.shutdown()


if os.fork() == 0:
    os.dup2(2, 1)
    app.worker_main(["--quiet", "worker", "--pool=solo", "--hostname=worker@test", "--without-mingle"])
else:
    produce()
    os.wait()
