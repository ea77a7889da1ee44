package synod.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A feature that the parser does not know gets its keys by one entry in the list. */
final class KeyGroupTest {
    private static final Key<Integer> STEP = Key.number("synod.counter.step", 1, 1, 10, "growth of the counter");
    private static final KeyGroup<Integer> COUNTER = KeyGroup.of(STEP);

    private static ServerConfiguration parse(KeyGroup<?> group, String lines, Map<String, String> properties) {
        return new ZooConfig(List.of(group, KeyGroup.NONE))
                .parse("dataDir=/d\nclientPort=2181\n" + lines, "zoo.cfg", new TreeMap<>(properties), folder -> null);
    }

    @Test
    void valueComesFromTheFileAPropertyOrTheDefault() {
        Map<String, String> property = Map.of("synod.counter.step", "3");
        assertThat(parse(COUNTER, "synod.counter.step=2", property).get(COUNTER))
                .isEqualTo(2);
        assertThat(parse(COUNTER, "", property).changed()).contains("synod.counter.step=3");
        assertThat(parse(COUNTER, "", Map.of()).effective()).contains("synod.counter.step=1");
    }

    @Test
    void problemsOfAFeatureComeTogetherWithTheOthers() {
        assertThatThrownBy(() -> parse(COUNTER, "synod.counter.stop=1\ntickTime=x\nsynod.counter.step=11", Map.of()))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll(
                        "line 3: unknown key synod.counter.stop; did you mean synod.counter.step?",
                        "line 4: tickTime must be a whole number",
                        "line 5: synod.counter.step must be from 1 to 10, not 11");
    }

    @Test
    void refusesAKeyThatIsDeclaredTwiceOrNotAtAll() {
        assertThatThrownBy(() -> new ZooConfig(List.of(COUNTER, KeyGroup.of(STEP))))
                .hasMessage("the key synod.counter.step is declared twice");
        KeyGroup<Integer> undeclared = new KeyGroup<>(List.of(), (values, basics) -> values.get(STEP));
        assertThatThrownBy(() -> parse(undeclared, "", Map.of()))
                .hasMessage("the key synod.counter.step is read, but no group declares it");
    }
}
