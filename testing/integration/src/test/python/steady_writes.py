"""Creates sequential znodes until /stop exists, with kazoo. Arguments: the connect string, and the parent.

Prints the path of each acknowledged znode. Ends with an exception if its session or its ephemeral znode is lost.
"""

import sys
import threading

from kazoo.client import KazooClient
from kazoo.exceptions import ConnectionLoss

SERVERS, PARENT = sys.argv[1:3]

client = KazooClient(hosts=SERVERS, timeout=60.0)
client.start(timeout=60)
session = client.client_id[0]
client.create(PARENT + "-alive", ephemeral=True)
stopped = threading.Event()
client.DataWatch("/stop", lambda data, stat: stopped.set() if stat else None)
while not stopped.wait(0.05):
    try:
        print(client.create(PARENT + "/n", sequence=True), flush=True)
    except ConnectionLoss:
        continue
assert client.exists(PARENT + "-alive").ephemeralOwner == session
client.stop()
