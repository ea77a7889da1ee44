package synod.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class TableTest {
    @Test
    void alignsWideCharactersAndAccents() {
        Table table = new Table("PATH", "SIZE");
        table.add(List.of("/配置中心", 1));
        table.add(List.of("/cafe\u0301", 2));
        table.add(List.of("/a"));
        assertThat(table.lines()).containsExactly("PATH       SIZE", "/配置中心  1", "/cafe\u0301      2", "/a");
    }
}
