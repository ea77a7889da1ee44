package synod.jta.spring;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.PropertyMatches;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import synod.client.Auth;
import synod.jta.TransactionSettings;
import synod.registry.RegistryLimits;

/** The properties below {@code synod.transactions}. An unknown one stops the start, unless it is a variable of another program. */
@ConfigurationProperties(prefix = "synod.transactions", ignoreUnknownFields = false)
record TransactionProperties(
        List<String> servers,
        @Nullable String realm,
        @Nullable String database,
        @Nullable List<String> exclude,
        @Nullable String instance,
        @Nullable List<String> auth,
        @Nullable Duration sessionTimeout,
        @Nullable Duration timeout,
        @Nullable Integer maxActive,
        @Nullable Map<String, String> fingerprints) {
    /** The transactions of Spring have no timeout by default. This is the longest that the manager takes. */
    private static final Duration NO_TIMEOUT = Duration.ofDays(20);

    private static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("synod.transactions");

    /** The names below it are those of resources. */
    private static final ConfigurationPropertyName FINGERPRINTS = PREFIX.append("fingerprints");

    /** The prefix of Spring is {@code spring.transaction}. This typo would leave the application without Synod. */
    private static final String SINGULAR = "synod.transaction.servers";

    /**
     * Spring Boot checks neither variables nor system properties, and nothing at all if the typo is in {@code servers}. Others also set
     * variables, as Kubernetes does for each Service, so an unknown variable stops the start only if it looks like a typo.
     */
    static void checkNames(Environment environment) {
        List<String> known = Stream.of(TransactionProperties.class.getRecordComponents())
                .map(component -> DataObjectPropertyName.toDashedForm(component.getName()))
                .toList();
        String hint = "The names below " + PREFIX + " are " + known;
        if (Binder.get(environment)
                .bind(SINGULAR, Bindable.listOf(String.class))
                .isBound()) {
            throw new IllegalStateException("the property " + SINGULAR + " is unknown. " + hint);
        }
        Set<ConfigurationPropertyName> ignored = new TreeSet<>();
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            if (source instanceof IterableConfigurationPropertySource names) {
                boolean isVariable = source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource;
                for (ConfigurationPropertyName name : names.filter(PREFIX::isAncestorOf)) {
                    // In a variable, an underscore can stand for a hyphen.
                    String key = IntStream.range(PREFIX.getNumberOfElements(), name.getNumberOfElements())
                            .filter(i -> !name.isNumericIndex(i))
                            .mapToObj(i -> name.getElement(i, ConfigurationPropertyName.Form.UNIFORM))
                            .collect(Collectors.joining(isVariable ? "" : "."));
                    if (FINGERPRINTS.isAncestorOf(name)
                            || known.stream()
                                    .anyMatch(each -> each.replace("-", "").equals(key))) {
                        continue;
                    }
                    if (!isVariable || isTypo(key)) {
                        throw new IllegalStateException("the property " + name + " is unknown. " + hint);
                    }
                    ignored.add(name);
                }
            }
        }
        if (!ignored.isEmpty()) {
            System.getLogger("synod.jta")
                    .log(
                            System.Logger.Level.WARNING,
                            "ignoring the environment variables for " + ignored + ". " + hint);
        }
        StrayProperties.warn(environment, known);
    }

    /** A number in {@code spring.transaction.default-timeout} means seconds, so users expect the same here. */
    static void checkUnit(Environment environment) {
        String timeout =
                Binder.get(environment).bind(PREFIX + ".timeout", String.class).orElse("");
        if (timeout != null && timeout.matches("\\d{1,3}")) {
            System.getLogger("synod.jta")
                    .log(
                            System.Logger.Level.WARNING,
                            PREFIX + ".timeout=" + timeout + " rolls transactions back after " + timeout
                                    + " milliseconds. Add a unit, as in " + timeout + "s");
        }
    }

    /** Returns true if a known name is at most two edits away. */
    private static boolean isTypo(String key) {
        List<String> similar = List.of(
                PropertyMatches.forField(key, TransactionProperties.class, 2).getPossibleMatches());
        return Stream.of(TransactionProperties.class.getRecordComponents())
                .anyMatch(component -> similar.contains(component.getName()));
    }

    /** @param defaultRealm applies if the property is missing */
    TransactionSettings settings(Supplier<String> defaultRealm) {
        String chosenRealm = realm != null ? realm : defaultRealm.get();
        check(
                "servers",
                () -> TransactionSettings.builder(String.join(",", servers), "any")
                        .build());
        check(
                realm != null ? "realm" : "realm, whose default is spring.application.name,",
                () -> RegistryLimits.checkName("a realm", chosenRealm));
        TransactionSettings.Builder builder = TransactionSettings.builder(String.join(",", servers), chosenRealm);
        set("timeout", Objects.requireNonNullElse(timeout, NO_TIMEOUT), builder::timeout);
        set("instance", instance, builder::instance);
        set("session-timeout", sessionTimeout, builder::sessionTimeout);
        set("max-active", maxActive, builder::maxActive);
        if (auth != null) {
            auth.forEach(text -> check("auth", () -> builder.auth(Auth.parse(text))));
        }
        if (fingerprints != null) {
            fingerprints.forEach(
                    (resource, text) -> set("fingerprints", text, value -> builder.fingerprint(resource, value)));
        }
        return builder.build();
    }

    private static <T> void set(String key, @Nullable T value, Function<T, TransactionSettings.Builder> setter) {
        if (value != null) {
            check(key, () -> setter.apply(value).build());
        }
    }

    private static void check(String key, Runnable use) {
        try {
            use.run();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(PREFIX + "." + key + " is invalid: " + e.getMessage(), e);
        }
    }

    /** Returns the resource name of {@code spring.datasource}. */
    String mainDatabase() {
        return Objects.requireNonNullElse(database, "main");
    }

    boolean excludes(String bean) {
        return exclude != null && exclude.contains(bean);
    }

    /** Leaves out the credentials. */
    @Override
    public String toString() {
        return "synod.transactions at " + servers;
    }
}
