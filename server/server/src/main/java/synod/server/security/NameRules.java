package synod.server.security;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The rules of {@code security.auth_to_local}, which give a principal a short name. The first rule that applies counts.
 *
 * <ul>
 *   <li>{@code DEFAULT} applies to the server's own realm, and returns the first part of the name.
 *   <li>{@code RULE:[N:FORMAT](FILTER)s/FROM/TO/g} applies to names with N parts. In the format, {@code $0} is the realm,
 *       and {@code $1} and {@code $2} are the parts. The result must match the filter, and is then edited. The filter, the
 *       edit and its {@code g} are optional.
 * </ul>
 */
public record NameRules(List<Rule> rules) {
    private static final Pattern RULE =
            Pattern.compile("\\G\\s*(?:DEFAULT|RULE:\\[(?<parts>\\d{1,9}):(?<format>[^\\]]*)]"
                    + "(?:\\((?<filter>[^)]*)\\))?(?:s/(?<from>[^/]*)/(?<to>[^/]*)/(?<all>g)?)?)");
    private static final Pattern PART = Pattern.compile("\\$(\\d{0,9})");

    /** The rules of a server without this key. */
    public static final NameRules DEFAULT = parse("DEFAULT");

    /** One rule. */
    sealed interface Rule {
        /** Returns the short name; null if this rule does not apply. */
        @Nullable
        String apply(KerberosName name, String ownRealm);
    }

    private record OwnRealm() implements Rule {
        @Override
        public @Nullable String apply(KerberosName name, String ownRealm) {
            return name.realm().equals(ownRealm) ? name.user() : null;
        }
    }

    private record Rewrite(
            int parts,
            String format,
            @Nullable String filter,
            @Nullable String from,
            String to,
            boolean isRepeated) implements Rule {
        @Override
        public @Nullable String apply(KerberosName name, String ownRealm) {
            String host = name.host();
            List<String> values =
                    host == null ? List.of(name.realm(), name.user()) : List.of(name.realm(), name.user(), host);
            if (values.size() != parts + 1) {
                return null;
            }
            String text = PART.matcher(format)
                    .replaceAll(part -> Matcher.quoteReplacement(values.get(Integer.parseInt(part.group(1)))));
            if (filter != null && !text.matches(filter)) {
                return null;
            }
            if (from == null) {
                return text;
            }
            return isRepeated ? text.replaceAll(from, to) : text.replaceFirst(from, to);
        }
    }

    public NameRules {
        rules = List.copyOf(rules);
    }

    /** @throws IllegalArgumentException with the invalid part of the text */
    public static NameRules parse(String text) {
        List<Rule> rules = new ArrayList<>();
        Matcher rule = RULE.matcher(text);
        int end = 0;
        while (rule.find()) {
            rules.add(rule.group("parts") == null ? new OwnRealm() : rewrite(rule));
            end = rule.end();
        }
        if (!text.substring(end).isBlank()) {
            throw new IllegalArgumentException("\"" + text.substring(end).strip()
                    + "\" is neither DEFAULT nor RULE:[N:FORMAT](FILTER)s/FROM/TO/g");
        }
        return new NameRules(rules);
    }

    private static Rule rewrite(Matcher rule) {
        int parts = Integer.parseInt(rule.group("parts"));
        if (PART.matcher(rule.group("format"))
                .results()
                .anyMatch(part -> part.group(1).isEmpty() || Integer.parseInt(part.group(1)) > parts)) {
            throw new IllegalArgumentException("\"" + rule.group().strip() + "\" may use only $0 to $" + parts);
        }
        String to = rule.group("to");
        return new Rewrite(
                parts,
                rule.group("format"),
                checked(rule.group("filter")),
                checked(rule.group("from")),
                to == null ? "" : to,
                rule.group("all") != null);
    }

    private static @Nullable String checked(@Nullable String expression) {
        return expression == null ? null : Pattern.compile(expression).pattern();
    }

    /** Returns the short name; null if no rule applies, or if the result still has a host or a realm. */
    @Nullable
    String shortName(KerberosName name, String ownRealm) {
        for (Rule rule : rules) {
            String result = rule.apply(name, ownRealm);
            if (result != null) {
                return result.contains("/") || result.contains("@") ? null : result;
            }
        }
        return null;
    }
}
