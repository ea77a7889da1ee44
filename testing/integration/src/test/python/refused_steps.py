"""Runs steps with kazoo. Arguments: the connect string, a user, and for each step an operation, a path and a length.

Says "done: CODE" after each step. Ends with an exception if the connection is lost.
"""

import logging
import sys

from kazoo.client import KazooClient
from kazoo.exceptions import ZookeeperError

SERVERS, USER, *STEPS = sys.argv[1:]

logging.basicConfig(stream=sys.stderr, level=logging.INFO)
client = KazooClient(hosts=SERVERS, timeout=60.0, auth_data=[("digest", USER + ":secret")])
client.start(timeout=60)
changes = []
client.add_listener(changes.append)


def multi(path, length):
    transaction = client.transaction()
    transaction.create(path, bytes(length))
    result = transaction.commit_async().get(timeout=60)[0]
    if isinstance(result, Exception):
        raise result


OPERATIONS = {
    "create": lambda path, length: client.create_async(path, bytes(length)).get(timeout=60),
    "multi": multi,
    "watch": lambda path, length: client.exists_async(path + "x" * length, lambda event: None).get(timeout=60),
    "list": lambda path, length: client.get_children_async(path).get(timeout=60),
    "get": lambda path, length: client.get_async(path).get(timeout=60),
    "delete": lambda path, length: client.delete_async(path).get(timeout=60),
}

for at in range(0, len(STEPS), 3):
    try:
        OPERATIONS[STEPS[at]](STEPS[at + 1], int(STEPS[at + 2]))
        code = 0
    except ZookeeperError as error:
        code = error.code
    assert not changes, changes
    print("done:", code, flush=True)
client.stop()
