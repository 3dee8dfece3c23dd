import os

import pytest
import redis
from redis.backoff import NoBackoff
from redis.retry import Retry


@pytest.fixture
def client():
    with redis.from_url(os.environ["REDIS_URL"], retry=Retry(NoBackoff(), 0)) as client:
        client.flushdb()
        client.incrby("fixture", 1)
        yield client


def test_counts_a_visit(client):
    try:
        client.incrby("visits", 1)
    except redis.ConnectionError:
        if client.get("visits") is None:
            client.incrby("visits", 1)
    assert client.get("visits") == b"1"


def test_charges_once(client):
    try:
        client.incrby("charged", 10)
    except redis.ConnectionError:
        # The planted bug: the first attempt may have been carried out.
        client.incrby("charged", 10)
    assert client.get("charged") == b"10"
