package synod.feature.locks;

import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.util.NetUtil;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.feature.locks.DnsAnswer.Code;
import synod.feature.locks.DnsAnswer.Entry;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;

/**
 * The DNS records of a cell at one moment.
 *
 * <pre>
 * _synod-chubby._tcp.CELL  SRV      the lock ports. The master has priority 0, the others 10
 * CELL                     A, AAAA  all servers
 * CELL                     NS       server-N.CELL of all servers
 * CELL                     TXT      master=HOST:PORT, or master=unknown
 * master.CELL              A, AAAA  the master
 * server-N.CELL            A, AAAA  one server
 * </pre>
 */
final class CellZone {
    /** The master can change at any time. */
    private static final int TTL_SECONDS = 1;

    /** The members change rarely, and a resolver asks the parent zone again when this time is over. */
    private static final int NS_TTL_SECONDS = 60;

    private static final int BACKUP_PRIORITY = 10;

    /**
     * Serial, refresh, retry, expiry, and the time to cache a missing name. There are no secondary servers, so only the last number
     * matters. The others have values that checkers of zones accept.
     */
    private static final List<Integer> SOA_NUMBERS = List.of(1, 14_400, 3_600, 1_209_600, TTL_SECONDS);

    private final String apex;
    private final Entry authority;
    private final Map<String, Set<Entry>> names = new HashMap<>();

    /** The addresses of the names in NS records. */
    private final List<Entry> glue = new ArrayList<>();

    /** @param cell a name in lower case, without a dot at its end */
    CellZone(String cell, List<CellServer> servers) {
        apex = cell + ".";
        // These names exist without records. A resolver would otherwise conclude that nothing is below them (RFC 8020).
        names.put("_tcp." + apex, new LinkedHashSet<>());
        names.put("master." + apex, new LinkedHashSet<>());
        servers.forEach(this::addServer);
        authority = add("", DnsRecordType.SOA, out -> {
            DnsAnswer.writeName(out, glue.isEmpty() ? apex : glue.get(0).name());
            DnsAnswer.writeName(out, "hostmaster." + apex);
            SOA_NUMBERS.forEach(out::writeInt);
        });
        String master = servers.stream()
                .filter(CellServer::isMaster)
                .map(server -> server.locks().toString())
                .findFirst()
                .orElse("unknown");
        add("", DnsRecordType.TXT, out -> DnsAnswer.writeText(out, "master=" + master));
    }

    private Entry add(String prefix, DnsRecordType type, Consumer<ByteWriter> data) {
        ByteWriter out = new ByteWriter(64);
        data.accept(out);
        int ttlSeconds = type.equals(DnsRecordType.NS) ? NS_TTL_SECONDS : TTL_SECONDS;
        Entry entry = new Entry(prefix + apex, type, ttlSeconds, out.toBytes());
        names.computeIfAbsent(entry.name(), name -> new LinkedHashSet<>()).add(entry);
        return entry;
    }

    private void addServer(CellServer server) {
        String own = "server-" + server.id() + ".";
        for (InetAddress address : server.addresses()) {
            DnsRecordType type = address instanceof Inet4Address ? DnsRecordType.A : DnsRecordType.AAAA;
            Consumer<ByteWriter> data = out -> out.write(Bytes.wrap(address.getAddress()));
            add("", type, data);
            glue.add(add(own, type, data));
            if (server.isMaster()) {
                add("master.", type, data);
            }
        }
        if (!server.addresses().isEmpty()) {
            add("", DnsRecordType.NS, out -> DnsAnswer.writeName(out, own + apex));
        }
        // The target must be a name. Prefer that of the host, because its certificate has this name.
        String host = server.locks().host();
        String target = NetUtil.createByteArrayFromIpAddressString(host) == null ? host : own + apex;
        add("_synod-chubby._tcp.", DnsRecordType.SRV, out -> {
            DnsAnswer.writeShorts(
                    out,
                    server.isMaster() ? 0 : BACKUP_PRIORITY,
                    0,
                    server.locks().port());
            DnsAnswer.writeName(out, target);
        });
    }

    /** Returns the response to a query. */
    DnsAnswer answer(DnsQuery query) {
        DnsQuery.Edns edns = query.edns();
        DnsQuery.Question question = query.question();
        if (edns != null && edns.version() != 0) {
            return DnsAnswer.of(Code.BADVERS);
        }
        if (!query.isStandard()) {
            return DnsAnswer.of(Code.NOTIMP);
        }
        if (query.isMalformed() || question == null) {
            return DnsAnswer.of(Code.FORMERR);
        }
        DnsRecordType type = DnsRecordType.valueOf(question.type());
        Code refusal = refusal(question, type);
        return refusal == null ? lookUp(question.name(), type) : DnsAnswer.of(refusal);
    }

    private @Nullable Code refusal(DnsQuery.Question question, DnsRecordType type) {
        if (type.equals(DnsRecordType.OPT) || type.equals(DnsRecordType.TSIG)) {
            // These records belong to a message. No zone has them.
            return Code.FORMERR;
        }
        boolean isInternet = question.dnsClass() == DnsRecord.CLASS_IN || question.dnsClass() == DnsRecord.CLASS_ANY;
        boolean isTransfer = type.equals(DnsRecordType.AXFR) || type.equals(DnsRecordType.IXFR);
        if (!isInternet || isTransfer || !("." + question.name()).endsWith("." + apex)) {
            return Code.REFUSED;
        }
        // The other types from TKEY to ANY stand for operations, such as the obsolete queries for mail.
        boolean isOperation =
                type.intValue() >= DnsRecordType.TKEY.intValue() && type.intValue() < DnsRecordType.ANY.intValue();
        return isOperation ? Code.NOTIMP : null;
    }

    private DnsAnswer lookUp(String name, DnsRecordType type) {
        List<Entry> found = names.getOrDefault(name, Set.of()).stream()
                .filter(entry -> type.equals(entry.type()) || type.equals(DnsRecordType.ANY))
                .toList();
        if (found.isEmpty()) {
            Code code = names.containsKey(name) ? Code.NOERROR : Code.NXDOMAIN;
            return new DnsAnswer(code, List.of(), List.of(authority), List.of());
        }
        return new DnsAnswer(Code.NOERROR, found, List.of(), type.equals(DnsRecordType.NS) ? glue : List.of());
    }
}
