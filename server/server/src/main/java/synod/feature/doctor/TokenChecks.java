package synod.feature.doctor;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import synod.feature.doctor.EnsembleChecks.DoctorAnswer;
import synod.server.api.ApiCaller;
import synod.server.http.AdminRole;

/** Compares the names and roles of the tokens that the servers accept. */
final class TokenChecks {
    private static final String COUNT = "token_count";
    private static final String NAMES = "tokens";
    private static final String ADVICE =
            "Revoke a token everywhere with synod token revoke, or replace it with one from"
                    + " synod token issue. With ZAB, give all servers the same admin-tokens file.";

    private TokenChecks() {}

    /** Returns the facts of one server. Only those who may list the tokens learn their names. */
    static Map<String, Object> facts(List<String> namesAndRoles, ApiCaller caller) {
        boolean mayList = caller.role() == null ? caller.isSuper() : caller.role() == AdminRole.ADMIN;
        return mayList
                ? Map.of(COUNT, namesAndRoles.size(), NAMES, namesAndRoles)
                : Map.of(COUNT, namesAndRoles.size());
    }

    static List<DoctorFinding> compare(List<DoctorAnswer> answers) {
        List<DoctorAnswer> named = answers.stream()
                .filter(answer -> answer.fact(NAMES).texts().size() == count(answer))
                .toList();
        TreeSet<String> tokens = new TreeSet<>();
        named.forEach(answer -> tokens.addAll(answer.fact(NAMES).texts()));
        List<DoctorFinding> findings = new ArrayList<>();
        for (String token : tokens) {
            String lacking = servers(named, token, false);
            if (!lacking.isEmpty()) {
                findings.add(FindingKind.DIFFERENT_TOKENS.of(
                        "The token " + token + " works at " + servers(named, token, true) + ", but not at " + lacking
                                + ".",
                        ADVICE));
            }
        }
        if (findings.isEmpty()
                && answers.stream().map(TokenChecks::count).distinct().count() > 1) {
            List<String> counts = answers.stream()
                    .map(answer -> count(answer) + " at " + answer.name())
                    .distinct()
                    .toList();
            findings.add(FindingKind.DIFFERENT_TOKENS.of(
                    "The servers accept different numbers of tokens: " + String.join(", ", counts) + ".",
                    "To see their names, add --auth-file with an admin token that all servers accept. " + ADVICE));
        }
        return findings;
    }

    private static long count(DoctorAnswer answer) {
        return answer.fact(COUNT).number(0);
    }

    private static String servers(List<DoctorAnswer> answers, String token, boolean isAccepted) {
        return String.join(
                ", ",
                answers.stream()
                        .filter(answer -> answer.fact(NAMES).texts().contains(token) == isAccepted)
                        .map(DoctorAnswer::name)
                        .distinct()
                        .toList());
    }
}
