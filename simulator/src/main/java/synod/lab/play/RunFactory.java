package synod.lab.play;

import synod.lab.trace.Recorder;

/**
 * Creates the processes of a scenario. There are two groups of protocols, so that a browser can load the code of the protocol cores
 * without that of complete servers.
 */
public final class RunFactory {
    private interface Creation {
        ProtocolRun create(Scenario scenario, Recorder recorder, long seed);
    }

    private final Creation creation;

    private RunFactory(Creation creation) {
        this.creation = creation;
    }

    /** Returns the factory for a protocol. */
    public static RunFactory of(PlayableProtocol protocol) {
        return protocol.needsServers() ? servers() : cores();
    }

    /** Returns the factory for the protocols that need only their cores. */
    public static RunFactory cores() {
        return new RunFactory((scenario, recorder, seed) -> switch (scenario.protocol()) {
            case PAXOS -> new PaxosRun(scenario, recorder, seed);
            case MULTI_PAXOS -> new MultiPaxosRun(scenario, recorder, seed);
            case ZAB -> new ZabRun(scenario, recorder, seed);
            default -> CommitRun.of(scenario, recorder, seed);
        });
    }

    /** Returns the factory for the protocols that run on complete servers. */
    public static RunFactory servers() {
        return new RunFactory((scenario, recorder, seed) -> switch (scenario.protocol()) {
            case CHUBBY -> new ChubbyRun(scenario, recorder, seed);
            case SHIPPING -> new ShippingRun(scenario, recorder, seed);
            default -> throw new IllegalArgumentException(scenario.protocol().word() + " needs no complete servers");
        });
    }

    ProtocolRun create(Scenario scenario, Recorder recorder, long seed) {
        return creation.create(scenario, recorder, seed);
    }
}
