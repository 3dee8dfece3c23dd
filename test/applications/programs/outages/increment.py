"""By default, a current redis-py sends a command again if its connection closes before the reply."""
import json
import os
from urllib.parse import urlparse

from redis import ConnectionError, Redis
from redis.backoff import NoBackoff
from redis.retry import Retry

url = urlparse(os.environ["REDIS_URL"])
options = {"retry": Retry(NoBackoff(), 0)} if os.environ.get("REMEDY") else {}
store = Redis(host=url.hostname, port=url.port, decode_responses=True, **options)
try:
    reply = store.incr("visits")
except ConnectionError:
    reply = "unknown"
print(json.dumps({"reply": reply, "visits": store.get("visits")}))
