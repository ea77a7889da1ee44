package synod.bench.locks;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import synod.bench.system.RunningEnsemble;

/** A process that holds locks, is stopped until others have them, and then writes. */
public final class PausedHolder {
    static final int LOCKS = 20;

    private static final int LEASE_SECONDS = 5;
    private static final String MARK = "holder: ";

    private PausedHolder() {}

    private static String name(LockSystem system, int number) {
        return "paused-" + system + "-" + number;
    }

    /** Runs the holder. The arguments are the system and the four addresses. */
    public static void main(String[] args) throws Exception {
        LockSystem system = LockSystem.valueOf(args[0]);
        try (LockUser user =
                system.connect(new LockSystem.Leaders(args[1], args[2], args[3], args[4]), LEASE_SECONDS)) {
            List<LockUser.Held> locks = new ArrayList<>();
            for (int i = 0; i < LOCKS; i++) {
                locks.add(user.acquire(name(system, i)));
            }
            System.out.println(MARK + "holds");
            System.in.readAllBytes();
            for (boolean isChecked : new boolean[] {false, true}) {
                int accepted = 0;
                for (LockUser.Held lock : locks) {
                    accepted += lock.write(isChecked) ? 1 : 0;
                }
                System.out.println(MARK + accepted);
            }
        }
    }

    /** Returns the numbers of accepted late writes: without a check, and with one. */
    static List<String> lateWrites(LockSystem system, LockSystem.Leaders leaders) throws Exception {
        try (LockUser next = system.connect(leaders, LockBench.LEASE_SECONDS)) {
            for (int i = 0; i < LOCKS; i++) {
                next.createResource(name(system, i));
            }
            Process holder = new ProcessBuilder(
                            ProcessHandle.current().info().command().orElse("java"),
                            "-cp",
                            System.getProperty("java.class.path"),
                            PausedHolder.class.getName(),
                            system.name(),
                            leaders.locks(),
                            leaders.znodes(),
                            leaders.etcd(),
                            leaders.follower())
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            try (BufferedReader lines = holder.inputReader(StandardCharsets.UTF_8)) {
                answer(lines);
                RunningEnsemble.signal(holder, "STOP");
                for (int i = 0; i < LOCKS; i++) {
                    if (!next.acquire(name(system, i)).write(true)) {
                        throw new IOException(system.title + " refuses the write of the present holder");
                    }
                }
                holder.getOutputStream().close();
                RunningEnsemble.signal(holder, "CONT");
                return List.of(answer(lines), answer(lines));
            } finally {
                holder.destroyForcibly();
            }
        }
    }

    /** Skips the log lines of the libraries. */
    private static String answer(BufferedReader lines) throws IOException {
        return lines.lines()
                .filter(line -> line.startsWith(MARK))
                .findFirst()
                .orElseThrow(() -> new IOException("the holder has ended early"))
                .substring(MARK.length());
    }
}
