"""Like the programs that use rounds.js."""
import json
import logging
import os
import select
import sys

from redis.cluster import RedisCluster
from redis.exceptions import ClusterError, ConnectionError, ResponseError

logging.disable()
options = {"decode_responses": True}
if "REDIS_CA_FILE" in os.environ:
    options["ssl_ca_certs"] = os.environ["REDIS_CA_FILE"]
cluster = RedisCluster.from_url(os.environ["REDIS_URL"], **options)
read = cluster.script_load("return redis.call('get', KEYS[1])")
number = 0
acknowledged = []

while not select.select([sys.stdin], [], [], 0.1)[0]:
    number += 1
    try:
        for tag in json.loads(os.environ["HASH_TAGS"]):
            key = f"ledger:redis-py:{{{tag}}}:{number}"
            cluster.set(key, key)
            acknowledged.append(key)
        for key in (f"redis-py:{at}" for at in range(24)):
            cluster.set(key, number)
            assert [cluster.get(key), cluster.evalsha(read, 1, key)] == [str(number)] * 2
        print("round", flush=True)
    except (ClusterError, ConnectionError):
        pass
    except ResponseError as error:
        if not str(error).startswith("UNKNOWNOUTCOME"):
            raise

fresh = RedisCluster.from_url(os.environ["REDIS_URL"], **options)
lost = [key for key in acknowledged if fresh.get(key) != key]
print(json.dumps({"masters": len(fresh.get_primaries()), "keys": sorted(fresh.scan_iter("redis-py:*")), "lost": lost}))
