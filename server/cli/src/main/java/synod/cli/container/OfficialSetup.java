package synod.cli.container;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import synod.server.files.Directories;

/** Prepares a container with the variables and folders of the official image of Apache ZooKeeper. */
final class OfficialSetup {
    private static final String BLANKS = "\\s+";

    private final ImageVariables variables;
    private final ContainerFiles files;

    OfficialSetup(ImageVariables variables, ContainerFiles files) {
        this.variables = variables;
        this.files = files;
    }

    /** Writes {@code myid} and {@code zoo.cfg} if they are missing. Returns the path of the configuration. */
    Path prepare() throws IOException {
        Path usual = files.path(variables.text("ZOO_CONF_DIR", "/conf"));
        Path data = files.path(variables.text("ZOO_DATA_DIR", "/data"));
        String number = variables.number("ZOO_MY_ID", "1");
        Path file = usual.resolve("zoo.cfg");
        if (Files.exists(file)) {
            Path named = useExisting(file, files);
            files.writeMyId(named, number, "ZOO_MY_ID");
            return file;
        }
        ConfigurationText configuration = configuration(data);
        data = Path.of(configuration.value("dataDir"));
        Path journal = Path.of(configuration.value("dataLogDir"));
        files.prepareVolume(data);
        if (!journal.equals(data)) {
            files.prepareVolume(journal);
        }
        ContainerFiles.requireJournal(data, journal, "ZOO_DATA_LOG_DIR (" + usualJournal() + ")");
        requireInheritedLog(data, journal);
        ContainerFiles.requireOwnLine(configuration, data, number, "ZOO_MY_ID");
        files.writeMyId(data, number, "ZOO_MY_ID");
        file = files.configurationFolder(usual, data).resolve("zoo.cfg");
        ContainerFiles.write(file, configuration.text());
        return file;
    }

    /**
     * Compose passes an anonymous volume on to the next container only if the new image declares it too. So the snapshots of the official
     * image can arrive without their transaction log, and nobody has chosen that.
     */
    private void requireInheritedLog(Path data, Path journal) throws IOException {
        Path apache = data.resolve("version-2");
        if (journal.equals(data)
                && files.isOnAnonymousVolume(data)
                && Files.isDirectory(apache)
                && !Files.exists(data.resolve("synod"))
                && Directories.names(apache).stream().noneMatch(name -> name.startsWith("log."))) {
            throw new SetupException(
                    data + " is an anonymous volume with the snapshots of ZooKeeper, but without its transaction"
                            + " log, which has the latest writes. Mount the old container's volume of " + usualJournal()
                            + " too; docker volume ls lists it");
        }
    }

    /** Checks the folders of a configuration that exists already. Returns its data folder. */
    static Path useExisting(Path file, ContainerFiles files) throws IOException {
        files.notes().accept("using " + file + " as it is: variables that set its keys have no effect");
        Properties keys = ContainerFiles.read(file);
        String data = keys.getProperty("dataDir", "").strip();
        if (data.isEmpty()) {
            throw new SetupException(file + " has no dataDir: add a line with the directory of the volume");
        }
        files.prepareVolume(Path.of(data));
        ContainerFiles.requireJournal(
                Path.of(data), Path.of(keys.getProperty("dataLogDir", data).strip()), "dataLogDir");
        return Path.of(data);
    }

    private ConfigurationText configuration(Path data) {
        ConfigurationText text = new ConfigurationText()
                .put("dataDir", data.toString())
                .put("dataLogDir", journal(data).toString())
                .put("tickTime", variables.number("ZOO_TICK_TIME", "2000"))
                .put("initLimit", variables.number("ZOO_INIT_LIMIT", "5"))
                .put("syncLimit", variables.number("ZOO_SYNC_LIMIT", "2"))
                .put("autopurge.purgeInterval", variables.number("ZOO_AUTOPURGE_PURGEINTERVAL", ""))
                .put("autopurge.snapRetainCount", variables.number("ZOO_AUTOPURGE_SNAPRETAINCOUNT", ""))
                .put("maxClientCnxns", variables.number("ZOO_MAX_CLIENT_CNXNS", ""))
                .put("standaloneEnabled", variables.flag("ZOO_STANDALONE_ENABLED", ""))
                .put("admin.enableServer", variables.flag("ZOO_ADMINSERVER_ENABLED", ""))
                .put("4lw.commands.whitelist", variables.text("ZOO_4LW_COMMANDS_WHITELIST", ""));
        List<String> servers = variables.words("ZOO_SERVERS", BLANKS);
        for (String line : servers.isEmpty() ? List.of("server.1=localhost:2888:3888;2181") : servers) {
            add(text, line, "ZOO_SERVERS", "server.1=zoo1:2888:3888;2181");
        }
        for (String line : variables.words("ZOO_CFG_EXTRA", BLANKS)) {
            add(text, line, "ZOO_CFG_EXTRA", "snapCount=50000");
        }
        return text;
    }

    private static void add(ConfigurationText text, String line, String variable, String example) {
        int equals = line.indexOf('=');
        if (equals <= 0) {
            // Do not print the word: it can be a part of a password.
            throw new SetupException(variable + " has a word without a key and \"=\". Write lines such as " + example
                    + ", with blanks only between the lines");
        }
        text.put(line.substring(0, equals), line.substring(equals + 1));
    }

    private Path usualJournal() {
        return files.path(variables.text("ZOO_DATA_LOG_DIR", "/datalog"));
    }

    /**
     * Chooses the folder of the journal. Many set-ups mount only {@code /data}, because Docker gives the official image a
     * volume at {@code /datalog} by itself. This image declares none there, so the journal must then be in {@code /data}.
     */
    private Path journal(Path data) {
        Path usual = usualJournal();
        if (Files.exists(data.resolve("synod/journal"))) {
            return data;
        }
        return variables.isSet("ZOO_DATA_LOG_DIR") || files.isOnVolume(usual) ? usual : data;
    }
}
