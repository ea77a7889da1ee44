package synod.server.gateway;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import synod.server.process.Slices;

/** Writes the long answers to four-letter words in slices. They take turns, so the heap holds one at a time. For the event loop only. */
final class WordLists {
    /** An answer in pieces, so that no step copies all of it. */
    static final class Text {
        private static final int PIECE_CHARS = 8 << 10;

        private final List<byte[]> pieces = new ArrayList<>();
        private final StringBuilder last = new StringBuilder();
        private long length;

        void line(String line) {
            last.append(line).append('\n');
            length += line.length() + 1;
            if (last.length() >= PIECE_CHARS) {
                endPiece();
            }
        }

        /** Returns the number of characters. */
        long length() {
            return length;
        }

        /** Returns the text as UTF-8. */
        List<byte[]> pieces() {
            endPiece();
            return pieces;
        }

        private void endPiece() {
            pieces.add(last.toString().getBytes(StandardCharsets.UTF_8));
            last.setLength(0);
        }
    }

    private record Request(ClientConnection connection, Function<Text, BooleanSupplier> writer) {}

    private final ScheduledExecutorService loop;
    private final BiConsumer<ClientConnection, Text> send;

    /** Each has a connection, which the gateway closes after the time for a handshake. */
    private final ArrayDeque<Request> waiting = new ArrayDeque<>();

    private boolean isRunning;

    WordLists(ScheduledExecutorService loop, BiConsumer<ClientConnection, Text> send) {
        this.loop = loop;
        this.send = send;
    }

    /** @param writer begins the answer, and returns the step that continues it until the step returns true */
    void answer(ClientConnection connection, Function<Text, BooleanSupplier> writer) {
        waiting.addLast(new Request(connection, writer));
        if (!isRunning) {
            next();
        }
    }

    private void next() {
        Request request = waiting.pollFirst();
        while (request != null && !request.connection.socket().isOpen()) {
            request = waiting.pollFirst();
        }
        isRunning = request != null;
        if (request != null) {
            run(request.connection, request.writer);
        }
    }

    private void run(ClientConnection connection, Function<Text, BooleanSupplier> writer) {
        Text text = new Text();
        Supplier<BooleanSupplier> begin = () -> {
            BooleanSupplier step = writer.apply(text);
            return () -> !connection.socket().isOpen() || step.getAsBoolean();
        };
        Slices.run(loop, begin, isComplete -> {
            Slices.later(loop, this::next);
            if (isComplete) {
                send.accept(connection, text);
            } else {
                connection.closeNow();
            }
        });
    }
}
