"""Reads more than a limit allows, with kazoo. Arguments: the connect string, and a znode.

Says "done: held" if all answers came, in one session. Ends with an exception otherwise.
"""

import logging
import sys

from kazoo.client import KazooClient

READS = 60
SERVERS, PATH = sys.argv[1:3]

logging.basicConfig(stream=sys.stderr, level=logging.INFO)
client = KazooClient(hosts=SERVERS, timeout=6.0, auth_data=[("digest", "kazoo:secret")])
client.start(timeout=60)
session = client.client_id[0]
answers = [client.get_async(PATH) for _ in range(READS)]
for answer in answers:
    assert answer.get(timeout=60)[0] == b"data"
assert client.client_id[0] == session
print("done: held", flush=True)
client.stop()
