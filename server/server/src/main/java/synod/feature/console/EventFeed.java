package synod.feature.console;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import synod.server.api.JsonObject;
import synod.server.json.Json;

/**
 * The latest events and the present picture of this server, and the streams that follow them. The event loop adds events. The
 * streams belong to the thread of the HTTP server.
 */
// Ignore these futures: a failed write also closes the channel.
@SuppressWarnings("FutureReturnValueIgnored")
final class EventFeed {
    static final int KEPT = 1_024;

    /** A stream ends if more bytes wait for its reader. It can then resume. */
    private static final int MAX_UNSENT_BYTES = 1 << 20;

    /** A text can contain a path. Longer texts are cut. */
    private static final int MAX_TEXT_CHARS = 1_000;

    private static final int HEARTBEAT_TICKS = 10;

    /** The urgency of an event. */
    enum Level {
        INFO,
        WARNING,
        CRITICAL
    }

    /** One open stream. */
    private static final class Reader {
        final Channel channel;
        final boolean wantsPictures;
        final BooleanSupplier isAllowed;
        String lastId;

        Reader(Channel channel, boolean wantsPictures, BooleanSupplier isAllowed, String lastId) {
            this.channel = channel;
            this.wantsPictures = wantsPictures;
            this.isAllowed = isAllowed;
            this.lastId = lastId;
        }
    }

    private final Executor http;

    /** The first part of the ids. It differs after a restart. */
    private final String run;

    private final ArrayDeque<JsonObject> events = new ArrayDeque<>();
    private final List<Reader> readers = new CopyOnWriteArrayList<>();
    private long count;
    private long ticks;
    private volatile JsonObject picture = new JsonObject();

    /** @param http runs a task on the thread of the HTTP server */
    EventFeed(Executor http, long startedMillis) {
        this.http = http;
        this.run = startedMillis + "-";
    }

    /** Adds an event. The streams get it with the next picture. */
    synchronized void add(String kind, Level level, String text) {
        String kept = text.length() > MAX_TEXT_CHARS ? text.substring(0, MAX_TEXT_CHARS) + "..." : text;
        events.addLast(event(++count, System.currentTimeMillis(), kind, level, kept));
        if (events.size() > KEPT) {
            events.removeFirst();
        }
    }

    private JsonObject event(long number, @Nullable Object timeMillis, String kind, Level level, String text) {
        return JsonObject.of("id", run + number)
                .with("timeMillis", timeMillis)
                .with("kind", kind)
                .with("level", JsonObject.word(level))
                .with("text", text);
    }

    /** Returns the events after an id. For an id from before a restart, these are all events. */
    synchronized List<JsonObject> after(String id) {
        String number = id.startsWith(run) ? id.substring(run.length()) : "";
        long seen = number.matches("[0-9]{1,18}") ? Math.min(count, Long.parseLong(number)) : 0;
        long dropped = count - events.size();
        List<JsonObject> found = new ArrayList<>();
        if (seen < dropped && !id.isEmpty()) {
            found.add(event(
                    dropped,
                    events.getFirst().get().get("timeMillis"),
                    "gap",
                    Level.WARNING,
                    (dropped - seen) + " older events are not kept."));
        }
        if (seen < count) {
            events.stream().skip(Math.max(0, seen - dropped)).forEach(found::add);
        }
        return found;
    }

    JsonObject picture() {
        return picture;
    }

    /** Sends the new events and a new picture to all streams. The picture must not change any more. */
    void publish(JsonObject next) {
        picture = next;
        if (!readers.isEmpty()) {
            http.execute(() -> {
                // All streams share this text, so a further page costs only a write.
                byte[] text = pictureText();
                byte[] other = utf8(++ticks % HEARTBEAT_TICKS == 0 ? ": heartbeat\n\n" : "");
                readers.forEach(reader -> send(reader, reader.wantsPictures ? text : other));
            });
        }
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private byte[] pictureText() {
        return utf8("event: now\ndata: " + Json.compact(picture.get()) + "\n\n");
    }

    /**
     * Begins a stream, on the thread of the HTTP server.
     *
     * @param lastId the last event that the reader has; empty for none
     * @param isAllowed returns false when the login has ended
     */
    void open(Channel channel, String lastId, boolean wantsPictures, BooleanSupplier isAllowed) {
        HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, "text/event-stream; charset=utf-8")
                .set(HttpHeaderNames.CACHE_CONTROL, "no-store")
                .set("x-content-type-options", "nosniff")
                // Otherwise nginx holds events back until they fill its buffer.
                .set("x-accel-buffering", "no")
                .set(HttpHeaderNames.CONNECTION, "close")
                .set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
        channel.writeAndFlush(response);
        Reader reader = new Reader(channel, wantsPictures, isAllowed, lastId);
        readers.add(reader);
        channel.closeFuture().addListener(closed -> readers.remove(reader));
        send(reader, wantsPictures ? pictureText() : new byte[0]);
    }

    private void send(Reader reader, byte[] last) {
        if (!reader.isAllowed.getAsBoolean() || reader.channel.bytesBeforeWritable() > MAX_UNSENT_BYTES) {
            reader.channel.close();
            return;
        }
        StringBuilder text = new StringBuilder();
        for (JsonObject event : after(reader.lastId)) {
            reader.lastId = String.valueOf(event.get().get("id"));
            text.append("id: ")
                    .append(reader.lastId)
                    .append("\ndata: ")
                    .append(Json.compact(event.get()))
                    .append("\n\n");
        }
        if (!text.isEmpty() || last.length > 0) {
            reader.channel.writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(utf8(text.toString()), last)));
        }
    }
}
