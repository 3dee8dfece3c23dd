"""Uses Django's cache through django-redis, which increments with a script."""
import json
import os
from concurrent.futures import ThreadPoolExecutor

from django.conf import settings

settings.configure(CACHES={"default": {"BACKEND": "django_redis.cache.RedisCache", "LOCATION": os.environ["REDIS_URL"]}})

from django.core.cache import cache


def count(_):
    cache.incr("atomic")
    with cache.lock("lock", timeout=60, sleep=0.01):
        cache.set("locked", cache.get("locked") + 1)


cache.set_many({"atomic": 0, "locked": 0, "page:1": {"a": [1]}, "page:2": "b"}, timeout=600)
with ThreadPoolExecutor(4) as threads:
    list(threads.map(count, range(40)))

print(json.dumps({
    "values": cache.get_many(["atomic", "locked", "page:1"]),
    "added": cache.add("atomic", 1),
    "expires": 0 < cache.ttl("atomic") <= 600,
    "deleted": cache.delete_pattern("page:*"),
    "keys": sorted(cache.keys("*")),
}))
