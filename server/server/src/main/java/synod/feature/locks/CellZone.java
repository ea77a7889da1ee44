package synod.feature.locks;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.dns.DefaultDnsRawRecord;
import io.netty.handler.codec.dns.DnsOpCode;
import io.netty.handler.codec.dns.DnsQuery;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponse;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.netty.handler.codec.dns.DnsSection;
import io.netty.util.NetUtil;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;

/**
 * The DNS records of a cell at one moment.
 *
 * <pre>
 * _synod-chubby._tcp.CELL  SRV      the lock ports. The master has priority 0, the others 10
 * CELL                     A, AAAA  all servers
 * CELL                     TXT      master=HOST:PORT, or master=unknown
 * master.CELL              A, AAAA  the master
 * server-N.CELL            A, AAAA  one server
 * </pre>
 */
final class CellZone {
    /** The master can change at any time. */
    private static final int TTL_SECONDS = 1;

    private static final int BACKUP_PRIORITY = 10;
    private static final int HEADER_BYTES = 12;
    private static final int QUESTION_BYTES = 5;
    private static final int RECORD_BYTES = 11;
    private static final int SOA_NUMBERS = 5;
    private static final int MAX_TEXT_BYTES = 255;

    private record Entry(DnsRecordType type, Bytes data) {}

    private final String apex;
    private final Entry authority;
    private final Map<String, Set<Entry>> names = new HashMap<>();

    /** @param cell a name in lower case, without a dot at its end */
    CellZone(String cell, List<CellServer> servers) {
        apex = cell + ".";
        ByteWriter soa = new ByteWriter(64);
        writeName(soa, apex);
        writeName(soa, "hostmaster." + apex);
        for (int i = 0; i < SOA_NUMBERS; i++) {
            // There are no secondary servers, so only the last number matters: the time to cache a missing name.
            soa.writeInt(TTL_SECONDS);
        }
        authority = new Entry(DnsRecordType.SOA, soa.toBytes());
        entries("").add(authority);
        // These names exist without records. A resolver would otherwise conclude that nothing is below them (RFC 8020).
        entries("_tcp.");
        entries("master.");
        servers.forEach(this::add);
        String master = servers.stream()
                .filter(CellServer::isMaster)
                .map(server -> server.locks().toString())
                .findFirst()
                .orElse("unknown");
        ByteWriter text = new ByteWriter(64);
        writeText(text, "master=" + master);
        entries("").add(new Entry(DnsRecordType.TXT, text.toBytes()));
    }

    private Set<Entry> entries(String prefix) {
        return names.computeIfAbsent(prefix + apex, name -> new LinkedHashSet<>());
    }

    private void add(CellServer server) {
        String own = "server-" + server.id() + ".";
        for (InetAddress address : server.addresses()) {
            Entry entry = new Entry(
                    address instanceof Inet4Address ? DnsRecordType.A : DnsRecordType.AAAA,
                    Bytes.wrap(address.getAddress()));
            entries("").add(entry);
            entries(own).add(entry);
            if (server.isMaster()) {
                entries("master.").add(entry);
            }
        }
        ByteWriter service = new ByteWriter(64);
        for (int number : new int[] {
            server.isMaster() ? 0 : BACKUP_PRIORITY, 0, server.locks().port()
        }) {
            service.writeByte(number >> Byte.SIZE);
            service.writeByte(number);
        }
        // The target must be a name. Prefer that of the host, because its certificate has this name.
        String host = server.locks().host();
        writeName(service, NetUtil.createByteArrayFromIpAddressString(host) == null ? host : own + apex);
        entries("_synod-chubby._tcp.").add(new Entry(DnsRecordType.SRV, service.toBytes()));
    }

    private static void writeName(ByteWriter out, String name) {
        for (String label : name.split("\\.", -1)) {
            if (!label.isEmpty()) {
                writeText(out, label);
            }
        }
        out.writeByte(0);
    }

    private static void writeText(ByteWriter out, String text) {
        int length = Math.min(MAX_TEXT_BYTES, text.length());
        out.writeByte(length);
        out.write(text.getBytes(StandardCharsets.US_ASCII), 0, length);
    }

    /**
     * Fills in the response to a query.
     *
     * @param maxBytes a longer response has no records and is marked as truncated, so that the client uses TCP
     */
    void answer(DnsQuery query, DnsResponse response, int maxBytes) {
        response.setOpCode(query.opCode()).setRecursionDesired(query.isRecursionDesired());
        boolean isQuery = query.opCode().equals(DnsOpCode.QUERY);
        if (!isQuery || query.count(DnsSection.QUESTION) != 1) {
            response.setCode(isQuery ? DnsResponseCode.FORMERR : DnsResponseCode.NOTIMP);
            return;
        }
        DnsRecord question = query.recordAt(DnsSection.QUESTION);
        response.addRecord(DnsSection.QUESTION, question);
        String name = question.name().toLowerCase(Locale.ROOT);
        if (question.dnsClass() != DnsRecord.CLASS_IN || !(name.equals(apex) || name.endsWith("." + apex))) {
            response.setCode(DnsResponseCode.REFUSED);
            return;
        }
        response.setAuthoritativeAnswer(true)
                .setCode(names.containsKey(name) ? DnsResponseCode.NOERROR : DnsResponseCode.NXDOMAIN);
        List<Entry> found = names.getOrDefault(name, Set.of()).stream()
                .filter(entry ->
                        question.type().equals(entry.type()) || question.type().equals(DnsRecordType.ANY))
                .toList();
        List<Entry> records = found.isEmpty() ? List.of(authority) : found;
        String owner = found.isEmpty() ? apex : question.name();
        int bytes = records.stream()
                .mapToInt(entry -> owner.length() + RECORD_BYTES + entry.data().length())
                .sum();
        if (HEADER_BYTES + name.length() + QUESTION_BYTES + bytes > maxBytes) {
            response.setTruncated(true);
            return;
        }
        for (Entry entry : records) {
            response.addRecord(
                    found.isEmpty() ? DnsSection.AUTHORITY : DnsSection.ANSWER,
                    new DefaultDnsRawRecord(
                            owner,
                            entry.type(),
                            TTL_SECONDS,
                            Unpooled.wrappedBuffer(entry.data().toArray())));
        }
    }
}
