"""Like the programs that use rounds.js, with a plain client at the endpoint and a cluster client at a node."""
import json
import os
import select
import sys

from redis import Redis, RedisCluster
from redis.exceptions import ClusterError, ConnectionError, ResponseError, TimeoutError, TryAgainError

plain = Redis.from_url(os.environ["REDIS_URL"], decode_responses=True)
cluster = RedisCluster.from_url(os.environ["NODE_URL"], decode_responses=True)
plain.xgroup_create("python:orders", "billing", mkstream=True)
number = 0

while not select.select([sys.stdin], [], [], 0.1)[0]:
    number += 1
    try:
        assert plain.pipeline().set("python:a", number).set("python:b", number).execute() == [True, True]
        assert plain.mget("python:a", "python:b") == [str(number)] * 2
        # The cluster client finds the keys of these subcommands by what COMMAND says.
        assert cluster.xgroup_setid("python:orders", "billing", "$")
        assert cluster.xinfo_groups("python:orders")[0]["name"] == "billing"
        assert cluster.object("encoding", "python:a") == "int"
        assert cluster.memory_usage("python:a") > 0
        print("round", flush=True)
    except (ClusterError, ConnectionError, TimeoutError, TryAgainError):
        pass
    except ResponseError as error:
        if not str(error).startswith("UNKNOWNOUTCOME"):
            raise

plain.pfadd("python:visitors", "ada", "grace", "ada")
print(json.dumps({
    "clusterEnabled": plain.info("cluster")["cluster_enabled"],
    "visitors": plain.pfcount("python:visitors"),
    "masters": len(cluster.get_primaries()),
}))
