package synod.server.process;

import java.util.Optional;

/** The class archive of {@code bin/synod}. Java drops one that it cannot use without a word, because its warning would go to the standard output. */
public final class ClassArchive {
    private ClassArchive() {}

    /** Returns a sentence if this process was given an archive, and runs without it. */
    public static Optional<String> problem() {
        String file = System.getProperty("launcher.archive");
        return file == null || System.getProperty("java.vm.info", "").contains("sharing")
                ? Optional.empty()
                : Optional.of(
                        "starts are slower, because Java cannot use the class archive " + file
                                + ". It is damaged, or does not fit the JVM options. If you delete it, a later start creates a new one");
    }
}
