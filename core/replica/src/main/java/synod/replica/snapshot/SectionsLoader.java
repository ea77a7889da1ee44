package synod.replica.snapshot;

import java.util.ArrayDeque;
import java.util.List;
import java.util.TreeMap;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.StateMachine;
import synod.replica.log.Service;
import synod.replica.log.StateMachines;

/** Passes each section of a snapshot to its service. A service without a section begins with the empty state. */
final class SectionsLoader {
    private final TreeMap<Integer, HostedService<?>> services = new TreeMap<>();

    /** The services of the sections that have not ended, in the order of the file. */
    private final ArrayDeque<HostedService<?>> expected = new ArrayDeque<>();

    private boolean isListed;

    /** @param all in ascending order of their ids; ZooKeeper is the first one */
    SectionsLoader(List<HostedService<?>> all) {
        int last = 0;
        for (HostedService<?> service : all) {
            if (!mayFollow(service.id(), last)) {
                throw new IllegalArgumentException("service " + service.id() + " after service " + last);
            }
            last = service.id();
            services.put(last, service);
        }
        expected.addAll(all);
    }

    private static boolean mayFollow(int id, int last) {
        return last == 0 ? id == Service.ZOOKEEPER : id > last && id >= Service.FIRST_ID && id <= Service.LAST_ID;
    }

    /** Forgets all blocks. Until {@link #expect} is called, the position of a section identifies its service. */
    void clear() {
        services.values().forEach(HostedService::clear);
        expected.clear();
        expected.addAll(services.values());
        isListed = false;
    }

    /** The snapshot has exactly the sections of these services. */
    void expect(List<Integer> ids) throws MalformedBytesException {
        expected.clear();
        isListed = true;
        int last = 0;
        for (int id : ids) {
            HostedService<?> service = services.get(id);
            if (service == null) {
                throw new MalformedBytesException("it has service " + id + ", which this release does not have");
            }
            if (!mayFollow(id, last)) {
                throw new MalformedBytesException("it lists the services " + ids);
            }
            expected.addLast(service);
            last = id;
        }
        if (expected.isEmpty()) {
            throw new MalformedBytesException("it lists no service");
        }
    }

    void accept(Bytes block) throws MalformedBytesException {
        if (expected.isEmpty()) {
            throw new MalformedBytesException("it has a service that this release does not have");
        }
        if (block.length() == 0) {
            expected.removeFirst();
        } else {
            expected.getFirst().accept(block);
        }
    }

    StateMachines finish() throws MalformedBytesException {
        if (isListed && !expected.isEmpty()) {
            throw new MalformedBytesException(
                    "it ends before the end of service " + expected.getFirst().id());
        }
        TreeMap<Integer, StateMachine> machines = new TreeMap<>();
        for (HostedService<?> service : services.values()) {
            service.finish();
            machines.put(service.id(), service.state());
        }
        return new StateMachines(machines);
    }
}
