package synod.cli.status;

import java.net.ConnectException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.cli.admin.AdminClient;
import synod.cli.admin.AdminException;
import synod.cli.admin.AdminLogin;
import synod.cli.admin.Members;
import synod.client.Servers;
import synod.feature.doctor.AvailabilityChecks;
import synod.feature.doctor.DoctorFinding;
import synod.feature.doctor.DoctorReport;
import synod.feature.doctor.EnsembleChecks;
import synod.feature.doctor.EnsembleChecks.DoctorAnswer;
import synod.feature.doctor.FindingKind;
import synod.server.state.HealthPages.Problem;

/** Fetches the findings of the named servers, and then of all other members. A server that cannot be checked is a finding too. */
final class DoctorOfMembers {
    /** @param query makes {@code client} relay the request to another member; empty for its own findings */
    private record Source(String name, AdminClient client, String query) {
        DoctorAnswer ask() throws InterruptedException {
            long sent = System.currentTimeMillis();
            Map<String, @Nullable Object> fields = client.page("/doctor" + query);
            return new DoctorAnswer(name, fields, sent, System.currentTimeMillis());
        }
    }

    private final AdminLogin login;
    private final Map<Source, DoctorAnswer> answers = new LinkedHashMap<>();
    private final List<DoctorFinding> findings = new ArrayList<>();

    DoctorOfMembers(AdminLogin login) {
        this.login = login;
    }

    /** Returns the answers, after {@link #check}. */
    List<DoctorAnswer> answers() {
        return List.copyOf(answers.values());
    }

    DoctorReport check(Map<String, Supplier<AdminClient>> named) throws InterruptedException {
        for (Map.Entry<String, Supplier<AdminClient>> server : named.entrySet()) {
            try {
                askDirectly(server.getKey(), server.getValue().get(), null);
            } catch (AdminException e) {
                onNoAnswer(server.getKey(), e);
            }
        }
        if (!answers.isEmpty()) {
            Map.Entry<Source, DoctorAnswer> first =
                    answers.entrySet().iterator().next();
            askOthers(first.getKey().client(), first.getValue());
        }
        // A server may have noticed a quorum loss while this command waited for the others.
        // The second answer also tends to come at once, which the comparison of clocks needs.
        for (Source source : List.copyOf(answers.keySet())) {
            try {
                answers.put(source, source.ask());
            } catch (AdminException e) {
                answers.remove(source);
                onNoAnswer(source.name(), e);
            }
        }
        return EnsembleChecks.of(answers()).plus(new DoctorReport(List.of(), findings));
    }

    private void onNoAnswer(String name, AdminException e) {
        if (e.exitCode() == AdminException.USAGE) {
            throw e;
        }
        findings.add(
                isRefused(e)
                        ? FindingKind.NO_ANSWER.of(
                                "There is no HTTP answer from " + name + ".",
                                "Start the server, or pass its admin.serverPort, which is not the client port.")
                        : FindingKind.NO_ANSWER.of(name + ": " + e.getMessage() + ".", ""));
    }

    private static boolean isRefused(AdminException e) {
        return e.getCause() instanceof ConnectException;
    }

    /** @param id the server that must answer; null for any */
    private void askDirectly(String name, AdminClient client, @Nullable String id) throws InterruptedException {
        Problem notReady = client.readiness();
        List<DoctorFinding> ofReadiness = AvailabilityChecks.of(notReady).findings().stream()
                .map(finding -> finding.at(name))
                .toList();
        // The readiness check stands in for a server that refuses /doctor.
        findings.addAll(ofReadiness);
        if (notReady != null && notReady.reason().equals("waiting")) {
            // Before its start, a server has only health checks.
            return;
        }
        Source source = new Source(name, client, "");
        DoctorAnswer answer = source.ask();
        findings.removeAll(ofReadiness);
        if (id != null && !answer.fact("id").text().equals(id)) {
            throw new AdminException(AdminException.FAILED, "another server answers at its address");
        }
        answers.put(source, answer);
    }

    private void askOthers(AdminClient first, DoctorAnswer ofFirst) throws InterruptedException {
        if (ofFirst.fact("id").number(-1) < 0) {
            return;
        }
        Members members;
        try {
            members = Members.of(first, first.replyTimeout());
        } catch (AdminException e) {
            findings.add(FindingKind.NOT_CHECKED.of("The other members are unknown: " + e.getMessage() + ".", ""));
            return;
        }
        // With ZAB, only the facts have the observers.
        Set<String> open = new LinkedHashSet<>(ofFirst.fact("admin_ports").names());
        members.all().forEach(member -> open.add(Integer.toString(member.id())));
        answers.values().forEach(answer -> open.remove(answer.fact("id").text()));
        for (String id : open) {
            List<String> reasons = new ArrayList<>();
            boolean isSilent = ofFirst.fact("silent_voters").texts().contains(id);
            try {
                if (isSilent || !askThrough(first, id, reasons)) {
                    askDirectly(
                            "server " + id,
                            stranger(
                                    members,
                                    id,
                                    ofFirst.fact("admin_ports").at(id).text()),
                            id);
                }
            } catch (AdminException e) {
                reasons.add(0, isRefused(e) ? "its admin port does not answer" : String.valueOf(e.getMessage()));
                findings.add(FindingKind.NOT_CHECKED.of(
                        "Server " + id + " was not checked: " + String.join("; ", reasons) + ".",
                        "If it is running, name it with --server, or run synod doctor on its machine."));
            }
        }
    }

    /** A server relays only requests with credentials, and otherwise answers for itself. */
    private boolean askThrough(AdminClient first, String id, List<String> reasons) throws InterruptedException {
        Source source = new Source("server " + id, first, "?member=" + id);
        try {
            DoctorAnswer answer = source.ask();
            if (answer.fact("id").text().equals(id)) {
                answers.put(source, answer);
            }
        } catch (AdminException e) {
            reasons.add(String.valueOf(e.getMessage()));
        }
        return answers.containsKey(source);
    }

    /** Prefers the admin port that the member names itself, because that of the first server is only a guess from its settings. */
    private AdminClient stranger(Members members, String id, String adminPort) {
        int usualPort = login.ensemble().servers().all().get(0).port();
        AdminException failure = new AdminException(AdminException.FAILED, "its admin port is unknown");
        for (Members.Member member : members.all()) {
            Servers.Address address = members.clientAddress(member, usualPort, false);
            if (address != null && id.equals(Integer.toString(member.id()))) {
                try {
                    return login.strangerAt(address);
                } catch (AdminException e) {
                    failure = e;
                }
            }
        }
        if (adminPort.isEmpty()) {
            throw failure;
        }
        return login.strangerAtAdminPort(adminPort);
    }
}
