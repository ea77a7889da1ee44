package synod.it.routines;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import synod.kernel.FeatureLevel;
import synod.testkit.Product;

/** Runs the steps of one routine against one product, and prints them. It must be the first process of new namespaces. */
final class Replay {
    /** The value of the key for members with which Synod begins a routine. */
    enum Policy {
        DEFAULT,
        ZOOKEEPER
    }

    private static final String KEY = "synod.members.policy";
    private static final int LOG_LINES = 15;

    private final Product tested;
    private final Network network;
    private final Template template;
    private final Patience patience;
    private final Application application;
    private final Ending ending;

    /** ZooKeeper would keep an address for 30 s. Five seconds are the default of Synod. */
    private final List<String> java = new ArrayList<>(List.of("java", "-Xmx128m", "-Dsun.net.inetaddr.ttl=5"));

    private Product product;
    private boolean hasKey;

    private Replay(Product tested, Network network) {
        this.tested = tested;
        this.network = network;
        product = tested;
        template = new Template(network);
        patience = new Patience(network, Duration.ofSeconds(Long.getLong("synod.it.seconds")));
        application = new Application(patience);
        ending = new Ending(network, patience, application);
        java.add("-Dlogback.configurationFile="
                + Objects.requireNonNull(Replay.class.getResource("/routines/logback.xml")));
    }

    /** The arguments are a routine, a product, a policy and a folder. The exit code is 0 if the routine has passed. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Routine routine = Routine.named(arguments[0]);
        Replay replay = new Replay(Product.valueOf(arguments[1]), new Network(Path.of(arguments[3])));
        new Thread(Replay::endWithTheTest, "test").start();
        int code = 1;
        try {
            replay.play(routine, Policy.valueOf(arguments[2]));
            code = 0;
        } catch (Exception | AssertionError e) {
            e.printStackTrace();
            replay.printLogs();
        } finally {
            Runtime.getRuntime().halt(code);
        }
    }

    /** The process of the test has the other end of the input. */
    private static void endWithTheTest() {
        try {
            System.in.transferTo(System.out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            Runtime.getRuntime().halt(1);
        }
    }

    private void play(Routine routine, Policy policy) throws IOException, InterruptedException {
        if (policy == Policy.ZOOKEEPER) {
            setKey();
        }
        for (Step step : routine.steps()) {
            play(step);
        }
        print("the final checks");
        ending.check(!template.hasWeights());
        print("passed");
    }

    private static void print(String text) {
        System.out.println(LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.MILLIS) + " " + text);
    }

    private void printLogs() throws IOException {
        for (Machine machine : network.machines()) {
            List<String> lines = machine.log().lines().toList();
            System.out.println("---- " + machine.name() + ", mode '" + machine.mode() + "'");
            lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()).forEach(System.out::println);
        }
    }

    private void play(Step step) throws IOException, InterruptedException {
        if (step.only() != null && step.only() != tested) {
            return;
        }
        print(step.text());
        switch (step.verb()) {
            case SETTINGS -> template.set(step.words());
            case HOSTS -> template.useHosts(step.word(0));
            case JAVA -> java.addAll(step.words());
            case USE -> product = step.word(0).equals("apache") ? Product.APACHE : tested;
            case DNS -> changeNames(step);
            case STOP, KILL -> end(machines(step.word(0)), step.verb() == Step.Verb.KILL);
            case NEEDS_KEY -> cureWithKey(machines(step.word(0)));
            case ADDRESS -> {
                List<Machine> moving = machines(step.word(0));
                for (int i = 0; i < moving.size(); i++) {
                    network.move(moving.get(i), Step.numbers(step.word(1)).get(i));
                }
            }
            case REFUSES -> awaitRefusal(machines(step.word(0)), step.textFrom(1));
            default -> {
                for (Machine machine : machines(step.word(0))) {
                    play(step, machine);
                }
            }
        }
    }

    private void play(Step step, Machine machine) throws IOException, InterruptedException {
        switch (step.verb()) {
            case CONFIG -> template.write(machine, step.word(1));
            case START -> start(machine);
            case PAUSE -> machine.signal("STOP");
            case RESUME -> machine.signal("CONT");
            case WIPE ->
                machine.run("rm -rf " + (step.words().size() > 1 ? step.word(1) : "data log") + "; mkdir -p data log");
            case COPY -> machine.runFrozen("mkdir copy; cp -a data log copy");
            case RESTORE -> machine.run("rm -r data log; cp -a copy/data copy/log .");
            case RUN -> System.out.print(machine.run(step.textFrom(1)).indent(8));
            case RESOLVE -> machine.resolveOwnName(step.word(1).equals("own") ? machine.address() : step.word(1));
            case CUT ->
                assertThat(machine.run("ss -HKtn state established"))
                        .as("the connections that were reset")
                        .isNotBlank();
            case RECONFIG -> reconfig(machine, step.word(1), step.word(2));
            case WAIT -> await(machine, step);
            case WRITE -> application.write(machine, 1, !step.textFrom(1).equals("expendable"));
            case FILL ->
                application.write(
                        machine,
                        Integer.parseInt(step.word(1)),
                        !step.textFrom(2).equals("expendable"));
            case CHURN -> application.churn(machine, Integer.parseInt(step.word(1)));
            case LOGS -> awaitLine(machine, step.textFrom(1));
            case EACH -> {
                for (Step inner : step.stepsFor(machine.number())) {
                    play(inner);
                }
            }
            default -> throw new IllegalArgumentException(step.text());
        }
    }

    private List<Machine> machines(String list) throws IOException, InterruptedException {
        List<Machine> machines = new ArrayList<>();
        if (list.equals("leader-last")) {
            Machine leader = ending.leader();
            machines.addAll(network.running());
            machines.remove(leader);
            machines.add(leader);
        } else if (list.equals("leader")) {
            machines.add(ending.leader());
        } else {
            for (int number : Step.numbers(list)) {
                machines.add(network.machine(number));
            }
        }
        return machines;
    }

    private void start(Machine machine) throws IOException {
        List<String> command = new ArrayList<>(java);
        command.addAll(
                List.of(product.mainClass(), machine.home().resolve("zoo.cfg").toString()));
        machine.start(command);
    }

    /** Signals all servers before it waits for one. */
    private void end(List<Machine> machines, boolean isKill) throws IOException {
        List<Process> ending = new ArrayList<>();
        for (Machine machine : machines) {
            machine.watch();
            ending.add(machine.release());
        }
        ending.forEach(isKill ? Process::destroyForcibly : Process::destroy);
        patience.until("the end of the servers", () -> ending.stream().noneMatch(Process::isAlive));
    }

    private void changeNames(Step step) throws IOException, InterruptedException {
        if (step.word(0).equals("silent")) {
            network.names().fallSilent();
            return;
        }
        for (Machine machine : machines(step.word(1))) {
            switch (step.word(0)) {
                case "publish" -> network.names().publish(machine.name(), machine.address());
                case "withdraw" -> network.names().withdraw(machine.name());
                default -> throw new IllegalArgumentException(step.text());
            }
        }
    }

    private void reconfig(Machine server, String kind, String members) throws IOException, InterruptedException {
        List<String> lines = template.lines(members, null);
        List<String> numbers = kind.equals("remove")
                ? Step.numbers(members).stream().map(String::valueOf).toList()
                : List.of();
        application.send(server, "reconfig", client -> {
            switch (kind) {
                case "add" -> client.reconfigure(lines, null, null, -1, null);
                case "remove" -> client.reconfigure(null, numbers, null, -1, null);
                case "members" -> client.reconfigure(null, null, lines, -1, null);
                default -> throw new IllegalArgumentException(kind);
            }
        });
    }

    private void await(Machine server, Step step) {
        String subject = step.textFrom(1) + " at " + server.name();
        switch (step.word(1)) {
            case "ruok" -> patience.until(subject, () -> server.ask("ruok").equals("imok"));
            case "mode" -> patience.until(subject, () -> !server.mode().isEmpty());
            case "session" -> application.send(server, "a session", client -> client.exists("/", false));
            case "mntr" -> {
                String line = step.word(2) + "\t"
                        + step.word(3).replace("NEWEST", Integer.toString(FeatureLevel.SUPPORTED.highest()));
                patience.until(subject, () -> server.ask("mntr").lines().anyMatch(line::equals));
            }
            default -> throw new IllegalArgumentException(step.text());
        }
    }

    private void awaitLine(Machine server, String text) {
        patience.until(
                "'" + text + "' in the log of " + server.name(),
                () -> server.log().contains(text));
    }

    private void awaitRefusal(List<Machine> servers, String text) throws IOException {
        List<Process> processes = servers.stream().map(Machine::release).toList();
        patience.until("the refusal", () -> processes.stream().noneMatch(Process::isAlive));
        assertThat(processes).noneMatch(process -> process.exitValue() == 0);
        for (Machine server : servers) {
            assertThat(server.log()).contains(text);
        }
    }

    /** Without the key, these servers must wait and name it. The operator then adds it to all files, and restarts each server. */
    private void cureWithKey(List<Machine> waiting) throws IOException {
        if (tested != Product.SYNOD || hasKey) {
            return;
        }
        for (Machine server : waiting) {
            awaitLine(server, KEY);
            assertThat(server.mode()).as("the mode of %s", server.name()).isEmpty();
        }
        setKey();
        for (Machine server : network.running()) {
            boolean hasServed = !server.mode().isEmpty();
            Files.writeString(server.file("zoo.cfg"), KEY + "=zookeeper\n", StandardOpenOption.APPEND);
            end(List.of(server), false);
            start(server);
            patience.until(
                    "the return of " + server.name(),
                    () -> !hasServed || !server.mode().isEmpty());
        }
    }

    private void setKey() {
        hasKey = true;
        template.set(List.of(KEY + "=zookeeper"));
    }
}
