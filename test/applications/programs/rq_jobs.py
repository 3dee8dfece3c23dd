"""Runs jobs with RQ, whose worker forks for each of them."""
import json
import operator
import os

from redis import Redis
from rq import Queue, Retry, Worker

redis = Redis.from_url(os.environ["REDIS_URL"])
queue = Queue("rq", connection=redis)
squares = [queue.enqueue(operator.mul, number, number) for number in range(10)]
dependent = queue.enqueue(operator.add, 1, 2, depends_on=squares[-1])
broken = queue.enqueue(operator.truediv, 1, 0, retry=Retry(max=1))
waiting = queue.count

Worker([queue], connection=redis).work(burst=True, logging_level="CRITICAL")

print(json.dumps({
    "waiting": waiting,
    "squares": sum(job.return_value() for job in squares),
    "dependent": dependent.return_value(),
    "broken": broken.get_status(),
    "finished": queue.finished_job_registry.count,
    "failed": queue.failed_job_registry.count,
    "left": queue.count,
}))
