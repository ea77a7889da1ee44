package synod.bench;

/** Main class of the benchmarks. */
public final class Main {
    private Main() {}

    /** Runs the command, and exits with its code. */
    public static void main(String[] args) {
        int code = BenchCommand.run(args, System.out);
        System.out.flush();
        if (code != 0) {
            System.exit(code);
        }
    }
}
