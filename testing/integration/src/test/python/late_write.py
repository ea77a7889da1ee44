"""A holder that is paused, with kazoo. LateWrite.java describes the arguments and the output."""

import os
import sys

from kazoo.client import KazooClient

SERVERS, RESOURCE = sys.argv[1:3]


def connect():
    client = KazooClient(hosts=SERVERS, timeout=6.0)
    client.start(timeout=60)
    return client


def write(client, path, version):
    multi = client.transaction()
    multi.check(path, version)
    multi.set_data(RESOURCE, b"holder")
    return str(getattr(multi.commit()[0], "code", 0))


first = connect()
lock = first.Lock(RESOURCE + "/lock")
lock.acquire()
checks = [(lock.path + "/" + lock.node, 0)]
if "SYNOD_FENCE_PATH" in os.environ:
    checks.append((os.environ["SYNOD_FENCE_PATH"], int(os.environ["SYNOD_FENCE_VERSION"])))
print("codes", *[write(first, *check) for check in checks], flush=True)
sys.stdin.read()
second = connect()
print("codes", *[write(second, *check) for check in checks], flush=True)
