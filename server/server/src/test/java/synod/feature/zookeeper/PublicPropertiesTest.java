package synod.feature.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import java.util.Properties;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PublicPropertiesTest {
    @ParameterizedTest
    @ValueSource(strings = {"dd.api.key", "jdbc.url", "java.naming.security.credentials", "sun.java.command"})
    void onlyKnownPropertiesShowTheirValues(String name) {
        Properties properties = new Properties();
        properties.setProperty(name, "hunter2");
        properties.setProperty("os.name", "Linux");

        assertThat(PublicProperties.of(properties)).containsOnly(entry(name, "***"), entry("os.name", "Linux"));
    }
}
