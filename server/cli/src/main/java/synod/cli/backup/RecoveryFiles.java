package synod.cli.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import synod.client.internal.text.TypedText;
import synod.client.internal.text.UnreadableTextException;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.multipaxos.Entry;
import synod.paxos.Ballot;
import synod.replica.paxos.RecoveryPlan;
import synod.replica.wire.peer.ValueCodec;
import synod.server.files.DurableFile;
import synod.server.files.TransferException;
import synod.server.json.Json;
import synod.server.json.JsonReader;

/** The files of {@code synod recover}: one JSON object for each disk, and one for the plan. */
final class RecoveryFiles {
    private RecoveryFiles() {}

    /** Plan as its file has it. */
    record Plan(int server, long ensemble, long chosen, SortedMap<Long, Entry> decided) {
        /** Returns a code that is another one for every other plan. */
        String code() {
            CRC32C crc = new CRC32C();
            crc.update((server + " " + ensemble + " " + chosen + " " + entries(decided.values()))
                    .getBytes(StandardCharsets.UTF_8));
            return String.format("%08x", crc.getValue());
        }
    }

    static void write(Path file, RecoveryPlan.Disk disk) throws TransferException {
        Map<String, @Nullable Object> object = new LinkedHashMap<>();
        object.put("kind", "disk");
        object.put("server", disk.server());
        object.put("ensemble", Long.toHexString(disk.ensemble()));
        ByteWriter members = new ByteWriter(64);
        ValueCodec.encode(disk.members(), members);
        object.put("members", base64(members.toBytes()));
        object.put("voting", disk.isVoting() ? 1 : 0);
        object.put("in_doubt", disk.isInDoubt() ? 1 : 0);
        object.put("chosen", disk.chosen());
        object.put("last_write", disk.lastMillis());
        object.put("undecided", entries(disk.undecided()));
        write(file, object);
    }

    static void write(Path file, Plan plan) throws TransferException {
        Map<String, @Nullable Object> object = new LinkedHashMap<>();
        object.put("kind", "plan");
        object.put("server", plan.server);
        object.put("ensemble", Long.toHexString(plan.ensemble));
        object.put("chosen", plan.chosen);
        object.put("decided", entries(plan.decided.values()));
        write(file, object);
    }

    /** Replaces only a file of the same kind: a wrong name must not destroy a backup. The values have data and logins. */
    private static void write(Path file, Map<String, @Nullable Object> object) throws TransferException {
        String text = Json.compact(object);
        byte[] kind = text.substring(0, text.indexOf(',')).getBytes(StandardCharsets.UTF_8);
        try {
            if (Files.exists(file)) {
                try (InputStream old = Files.newInputStream(file)) {
                    byte[] beginning = old.readNBytes(kind.length);
                    if (beginning.length > 0 && !Arrays.equals(beginning, kind)) {
                        throw new TransferException(file + " exists already, with other content: choose another name");
                    }
                }
            }
            DurableFile.secret(file).replace(text + "\n");
        } catch (IOException e) {
            throw new TransferException("cannot write " + file + ": " + e);
        }
    }

    private static String base64(Bytes bytes) {
        return Base64.getEncoder().encodeToString(bytes.toArray());
    }

    private static List<String> entries(Collection<Entry> entries) {
        List<String> texts = new ArrayList<>();
        for (Entry entry : entries) {
            texts.add(entry.slot() + " " + entry.ballot().round() + " "
                    + entry.ballot().node() + " " + base64(ValueCodec.encode(entry.value())));
        }
        return texts;
    }

    static RecoveryPlan.Disk readDisk(Path file) throws TransferException {
        Map<String, @Nullable Object> object = read(file, "disk", "synod recover inspect");
        try {
            return new RecoveryPlan.Disk(
                    (int) number(object, "server"),
                    Long.parseUnsignedLong(text(object, "ensemble"), 16),
                    ValueCodec.decodeConfiguration(new ByteReader(decoded(text(object, "members")))),
                    number(object, "voting") == 1,
                    object.containsKey("in_doubt") && number(object, "in_doubt") == 1,
                    number(object, "chosen"),
                    number(object, "last_write"),
                    List.copyOf(entries(object, "undecided").values()));
        } catch (MalformedBytesException | IllegalArgumentException e) {
            throw new TransferException(file + " is damaged: run synod recover inspect again");
        }
    }

    static Plan readPlan(Path file) throws TransferException {
        Map<String, @Nullable Object> object = read(file, "plan", "synod recover plan");
        try {
            return new Plan(
                    (int) number(object, "server"),
                    Long.parseUnsignedLong(text(object, "ensemble"), 16),
                    number(object, "chosen"),
                    entries(object, "decided"));
        } catch (MalformedBytesException | IllegalArgumentException e) {
            throw new TransferException(file + " is damaged: run synod recover plan again");
        }
    }

    private static Map<String, @Nullable Object> read(Path file, String kind, String command) throws TransferException {
        try {
            Map<String, @Nullable Object> object =
                    JsonReader.parse(TypedText.decode(file.toString(), Files.readAllBytes(file)));
            if (kind.equals(object.get("kind"))) {
                return object;
            }
        } catch (UnreadableTextException e) {
            throw new TransferException(file + " is not a file of " + command + ": " + e.getMessage());
        } catch (IllegalArgumentException e) {
            // The message below says what to use.
        } catch (IOException e) {
            throw new TransferException("cannot read " + file + ": " + e);
        }
        throw new TransferException(file + " is not a file of " + command);
    }

    private static SortedMap<Long, Entry> entries(Map<String, @Nullable Object> object, String name)
            throws MalformedBytesException {
        SortedMap<Long, Entry> entries = new TreeMap<>();
        if (object.get(name) instanceof List<?> list) {
            for (Object text : list) {
                String[] fields = String.valueOf(text).split(" ", -1);
                long slot = Long.parseLong(fields[0]);
                Ballot ballot = new Ballot(Long.parseLong(fields[1]), Integer.parseInt(fields[2]));
                entries.put(slot, new Entry(slot, ballot, ValueCodec.decode(decoded(fields[3]))));
            }
        }
        return entries;
    }

    private static Bytes decoded(String base64) {
        return Bytes.wrap(Base64.getDecoder().decode(base64));
    }

    private static long number(Map<String, @Nullable Object> object, String name) {
        if (object.get(name) instanceof Number number) {
            return number.longValue();
        }
        throw new IllegalArgumentException(name);
    }

    private static String text(Map<String, @Nullable Object> object, String name) {
        return String.valueOf(object.get(name));
    }
}
