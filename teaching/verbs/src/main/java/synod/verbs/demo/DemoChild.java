package synod.verbs.demo;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import synod.kernel.NodeId;

/** An operating system process of the demo, with its control connection. */
final class DemoChild {
    /** A line from a process. An empty line means that the connection is closed. */
    record Line(NodeId from, DemoChild child, String text) {}

    private final NodeId node;
    private final Process process;
    private final Frames frames;

    DemoChild(NodeId node, Process process, SocketChannel channel) {
        this.node = node;
        this.process = process;
        this.frames = new Frames(channel);
    }

    NodeId node() {
        return node;
    }

    Process process() {
        return process;
    }

    /** Starts a thread that adds all lines of the process to {@code lines}, until the connection is closed. */
    void listen(BlockingQueue<Line> lines) {
        Thread reader = new Thread(
                () -> {
                    try {
                        while (true) {
                            for (byte[] content : frames.read()) {
                                lines.add(new Line(node, this, new String(content, StandardCharsets.UTF_8)));
                            }
                        }
                    } catch (IOException gone) {
                        lines.add(new Line(node, this, ""));
                    }
                },
                "synod-tx-" + node.value());
        reader.setDaemon(true);
        reader.start();
    }

    /** Sends a line. Returns false if the connection is closed. */
    boolean send(String line) {
        try {
            frames.add(line.getBytes(StandardCharsets.UTF_8));
            return frames.write();
        } catch (IOException gone) {
            return false;
        }
    }

    /** Closes the control connection. The process then exits. */
    void close() throws IOException {
        frames.channel().close();
    }
}
