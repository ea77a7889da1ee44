package synod.jta.spring;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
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

/** The properties below {@code synod.transactions}. An unknown one stops the start. */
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
        @Nullable Integer maxActive) {
    /** The transactions of Spring have no timeout by default. This is the longest that the manager takes. */
    private static final Duration NO_TIMEOUT = Duration.ofDays(20);

    private static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("synod.transactions");

    /** Spring Boot checks neither variables nor system properties, and nothing at all if the typo is in {@code servers}. */
    static void checkNames(Environment environment) {
        List<String> known = Stream.of(TransactionProperties.class.getRecordComponents())
                .map(component -> DataObjectPropertyName.toDashedForm(component.getName()))
                .toList();
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            if (source instanceof IterableConfigurationPropertySource names) {
                // In a variable, an underscore can stand for a hyphen.
                String separator = source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource ? "" : ".";
                for (ConfigurationPropertyName name : names.filter(PREFIX::isAncestorOf)) {
                    String key = IntStream.range(PREFIX.getNumberOfElements(), name.getNumberOfElements())
                            .filter(i -> !name.isNumericIndex(i))
                            .mapToObj(i -> name.getElement(i, ConfigurationPropertyName.Form.UNIFORM))
                            .collect(Collectors.joining(separator));
                    if (known.stream().noneMatch(each -> each.replace("-", "").equals(key))) {
                        throw new IllegalStateException(
                                "the property " + name + " is unknown. The names below " + PREFIX + " are " + known);
                    }
                }
            }
        }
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
