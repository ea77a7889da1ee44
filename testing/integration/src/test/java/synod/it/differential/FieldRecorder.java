package synod.it.differential;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.jspecify.annotations.Nullable;

/**
 * Records the position of each field in the frame of a request. It receives the fields from ZooKeeper's own records, so that
 * no field is missing.
 */
final class FieldRecorder extends BinaryOutputArchive {
    private final ByteArrayOutputStream bytes;
    private final List<Field> fields = new ArrayList<>();
    private final List<Field> openLists = new ArrayList<>();
    private final Map<String, Integer> uses = new HashMap<>();

    /**
     * A field and its position.
     *
     * @param name the name of the field, with a number if the request has several fields of this name
     * @param start the index of the first byte
     * @param end the index after the last byte
     * @param hasLength true for a string, a buffer or a list; these start with a length and may be null
     */
    private record Field(String name, int start, int end, boolean hasLength) {}

    private FieldRecorder(ByteArrayOutputStream bytes) {
        super(new DataOutputStream(bytes));
        this.bytes = bytes;
    }

    /** Returns the frame with each string, buffer and list replaced by null, and by an empty one. */
    static Map<String, byte[]> nullAndEmpty(Record... records) {
        FieldRecorder recorder = record(records);
        Map<String, byte[]> variants = new LinkedHashMap<>();
        for (Field field : recorder.fields) {
            if (field.hasLength) {
                variants.put("a null " + field.name, recorder.with(field, -1));
                variants.put("an empty " + field.name, recorder.with(field, 0));
            }
        }
        return variants;
    }

    /** Returns the frame cut off before each field. */
    static Map<String, byte[]> absent(Record... records) {
        FieldRecorder recorder = record(records);
        Map<String, byte[]> variants = new LinkedHashMap<>();
        for (Field field : recorder.fields) {
            byte[] cut = ByteBuffer.allocate(field.start)
                    .put(recorder.bytes.toByteArray(), 0, field.start)
                    .array();
            variants.put("no " + field.name, cut);
        }
        return variants;
    }

    private static FieldRecorder record(Record... records) {
        FieldRecorder recorder = new FieldRecorder(new ByteArrayOutputStream());
        try {
            for (Record each : records) {
                each.serialize(recorder, "record");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return recorder;
    }

    private byte[] with(Field field, int length) {
        byte[] whole = bytes.toByteArray();
        return ByteBuffer.allocate(whole.length - (field.end - field.start) + Integer.BYTES)
                .put(whole, 0, field.start)
                .putInt(length)
                .put(whole, field.end, whole.length - field.end)
                .array();
    }

    private void add(String tag, int start, boolean hasLength) {
        fields.add(new Field(named(tag), start, bytes.size(), hasLength));
    }

    private String named(String tag) {
        int use = uses.merge(tag, 1, Integer::sum);
        return use == 1 ? tag : tag + " " + use;
    }

    @Override
    public void writeBool(boolean value, String tag) throws IOException {
        int start = bytes.size();
        super.writeBool(value, tag);
        add(tag, start, false);
    }

    @Override
    public void writeInt(int value, String tag) throws IOException {
        int start = bytes.size();
        super.writeInt(value, tag);
        add(tag, start, false);
    }

    @Override
    public void writeLong(long value, String tag) throws IOException {
        int start = bytes.size();
        super.writeLong(value, tag);
        add(tag, start, false);
    }

    @Override
    public void writeString(@Nullable String value, String tag) throws IOException {
        int start = bytes.size();
        super.writeString(value, tag);
        add(tag, start, true);
    }

    @Override
    public void writeBuffer(byte @Nullable [] value, String tag) throws IOException {
        int start = bytes.size();
        super.writeBuffer(value, tag);
        add(tag, start, true);
    }

    @Override
    public void startVector(@Nullable List<?> value, String tag) throws IOException {
        // The end of a list is known only after its elements.
        Field list = new Field(named(tag), bytes.size(), 0, true);
        openLists.add(list);
        fields.add(list);
        super.startVector(value, tag);
    }

    @Override
    public void endVector(@Nullable List<?> value, String tag) throws IOException {
        super.endVector(value, tag);
        Field list = openLists.remove(openLists.size() - 1);
        fields.set(fields.indexOf(list), new Field(list.name, list.start, bytes.size(), true));
    }
}
