"""Holds a lock while it copies its standard input to its standard output. It finds the master, and survives a fail-over.

Usage: report_job.py HOST:PORT[,HOST:PORT...] /LOCK

docs/develop/locks.md shows how to create the two modules from locks.proto.
"""
import itertools
import secrets
import sys
import threading
import time

import grpc

import locks_pb2 as messages
import locks_pb2_grpc

# The client looks for a master this long after the end of its lease.
GRACE_SECONDS = 45
# A server that may be the master must answer within this time.
SEARCH_SECONDS = 1
# The client repeats a call after this time, because its server may have failed.
CALL_SECONDS = 5
PAUSE_SECONDS = 0.05

# After these results a call can succeed later. NO_REPLY means that it may have had an effect.
TEMPORARY = {"NOT_MASTER", "TAKING_OVER", "OTHER_LEADERSHIP", "BUSY", "WAITING", "NO_REPLY"}
WITHOUT_REPLY = {grpc.StatusCode.UNAVAILABLE, grpc.StatusCode.DEADLINE_EXCEEDED, grpc.StatusCode.CANCELLED}


class LockError(Exception):
    """A call has failed. locks.proto lists the values of status."""

    def __init__(self, status, text, trailers=None):
        super().__init__(text)
        self.status = status
        self.trailers = trailers or {}


class Session:
    """A session of the lock service. Its thread extends the lease and follows the master."""

    def __init__(self, servers, label):
        # By default gRPC waits up to two minutes before it tries a failed server again.
        options = [("grpc.max_reconnect_backoff_ms", 1000)]
        self._channels = {server: grpc.insecure_channel(server, options) for server in servers}
        self._candidates = itertools.cycle(servers)
        self._master = next(self._candidates)
        self._handles = itertools.count(1)
        self._held = {}
        self._ended = threading.Event()
        self._open(label)
        self._thread = threading.Thread(target=self._keep_alive, daemon=True)
        self._thread.start()

    def _send(self, method, request, seconds):
        stub = locks_pb2_grpc.LocksStub(self._channels[self._master])
        try:
            return getattr(stub, method)(request, timeout=seconds)
        except grpc.RpcError as error:
            trailers = dict(error.trailing_metadata() or ())
            status = trailers.get("synod-status", "NO_REPLY" if error.code() in WITHOUT_REPLY else "OTHER")
            raise LockError(status, error.details(), trailers) from None

    def _search(self, error):
        """Chooses the server for the next attempt. Raises the error if no attempt can succeed."""
        if error.status not in TEMPORARY:
            raise error
        if error.status in ("NOT_MASTER", "NO_REPLY", "OTHER_LEADERSHIP"):
            hint = error.trailers.get("synod-master")
            self._master = hint if hint in self._channels and hint != self._master else next(self._candidates)
        time.sleep(PAUSE_SECONDS)

    def _extend(self, sent, lease_millis):
        # The lease counts from the request, and the clock of the master may run 1 % faster.
        self._lease_end = sent + 0.99 * lease_millis / 1000

    def _open(self, label):
        request = messages.OpenSessionRequest(key=secrets.randbits(64), label=label)
        end = time.monotonic() + GRACE_SECONDS
        while (sent := time.monotonic()) < end:
            try:
                reply = self._send("OpenSession", request, CALL_SECONDS)
                self._session = reply.session
                self._extend(sent, reply.lease_millis)
                return
            except LockError as error:
                self._search(error)
        raise LockError("NO_REPLY", "no master answers at " + ",".join(self._channels))

    def _keep_alive(self):
        last_event = 0
        is_searching = False
        try:
            while not self._ended.is_set() and (sent := time.monotonic()) < self._lease_end + GRACE_SECONDS:
                # The master holds a KeepAlive for two thirds of the lease, unless the client asks for an answer now.
                patience = 0.8 * (self._lease_end - sent)
                now = is_searching or patience < SEARCH_SECONDS
                request = messages.KeepAliveRequest(session=self._session, last_event=last_event, now=now)
                try:
                    reply = self._send("KeepAlive", request, SEARCH_SECONDS if now else patience)
                    last_event = max([last_event] + [event.number for event in reply.events])
                    self._extend(sent, reply.lease_millis)
                    is_searching = False
                except LockError as error:
                    is_searching = True
                    epoch = int(error.trailers.get("synod-epoch", 0))
                    if error.status == "OTHER_LEADERSHIP" and epoch > self._session.epoch:
                        # This is a new master. It counts its events from 1.
                        self._session = messages.Session(id=self._session.id, key=self._session.key, epoch=epoch)
                        last_event = 0
                    elif error.status != "NO_SESSION":
                        self._search(error)
                    else:
                        return
        finally:
            self._ended.set()

    def wait_until_safe(self):
        """Returns while the lease is valid. Without a lease, another client may have the locks."""
        while not self._ended.is_set():
            if time.monotonic() < self._lease_end:
                return
            self._ended.wait(PAUSE_SECONDS)
        raise LockError("NO_SESSION", "the session has ended, with all its locks")

    def call(self, method, **fields):
        """Sends a call until the master answers it. Use it only for calls that do no harm if they arrive twice."""
        while True:
            self.wait_until_safe()
            request = getattr(messages, method + "Request")(session=self._session, **fields)
            try:
                return self._send(method, request, CALL_SECONDS)
            except LockError as error:
                if error.status not in TEMPORARY:
                    raise
                time.sleep(PAUSE_SECONDS)

    def _create(self, path, is_directory):
        try:
            self.call("Create", path=path, is_directory=is_directory, for_lock=True)
        except LockError as error:
            if error.status == "NO_DIRECTORY":
                parent = path.rpartition("/")[0]
                found = self.call("Read", path=parent)
                if found.HasField("node") and not found.node.is_directory:
                    raise
                self._create(parent, is_directory=True)
            elif error.status != "EXISTS":
                raise

    def acquire(self, path):
        """Waits for an exclusive lock, and returns its generation. Creates the missing nodes."""
        while True:
            found = self.call("Read", path=path)
            if not found.HasField("node"):
                self._create(path, is_directory=False)
                continue
            # A repeated request has the same handle, so it keeps its place in the queue.
            request = {"node": found.node.instance, "handle": next(self._handles)}
            try:
                generation = self.call("Acquire", **request).generation
                self._held[path] = request
                return generation
            except LockError as error:
                # The master deletes the nodes of unused locks.
                if error.status != "NO_NODE":
                    raise

    def release(self, path):
        """Releases a lock. Fails if the session has ended before."""
        try:
            self.call("Release", **self._held.pop(path))
        except LockError as error:
            # An earlier attempt has released the lock, and its reply was lost.
            if error.status not in ("NOT_HELD", "NO_NODE"):
                raise

    def __enter__(self):
        return self

    def __exit__(self, *failure):
        """Ends the session, which releases its locks."""
        try:
            self.call("CloseSession")
        except LockError as error:
            if error.status != "NO_SESSION":
                raise
        finally:
            self._ended.set()
            self._thread.join()
            for channel in self._channels.values():
                channel.close()


def main(servers, lock):
    with Session(servers.split(","), label="report_job.py") as session:
        generation = session.acquire(lock)
        print("holds", lock, "with generation", generation, flush=True)
        for line in sys.stdin:
            # The process can still be paused after this check. A real resource must check a sequencer: see GetSequencer.
            session.wait_until_safe()
            print(line, end="", flush=True)
        session.release(lock)


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    try:
        main(*sys.argv[1:])
    except LockError as refusal:
        sys.exit(f"report_job.py: {refusal}")
