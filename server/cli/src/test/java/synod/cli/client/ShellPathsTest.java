package synod.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ShellPathsTest {
    @ParameterizedTest
    @CsvSource({"/, /", "/a, /a", "/a/, /a", "/a/b.c, /a/b.c", "/..x, /..x"})
    void acceptsValidPaths(String typed, String path) {
        assertThat(ShellPaths.checked(typed)).isEqualTo(path);
    }

    @ParameterizedTest
    @CsvSource({
        "a, a path starts with a slash",
        "//a, empty name",
        "/a//, empty name",
        "/a/../b, cannot have the name ..",
        "/., cannot have the name ."
    })
    void describesInvalidPaths(String typed, String message) {
        assertThatThrownBy(() -> ShellPaths.checked(typed))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining(message);
    }

    @Test
    void acceptsEmptyNamesOfSequentialZnodes() {
        assertThat(ShellPaths.checkedPrefix("/a/")).isEqualTo("/a/");
        assertThat(ShellPaths.checkedPrefix("/a/n-")).isEqualTo("/a/n-");
        assertThatThrownBy(() -> ShellPaths.checkedPrefix("/a//")).isInstanceOf(UsageException.class);
    }

    @Test
    void findsParentsChildrenAndAncestors() {
        assertThat(ShellPaths.parent("/a")).isEqualTo("/");
        assertThat(ShellPaths.parent("/a/b")).isEqualTo("/a");
        assertThat(ShellPaths.child("/", "a")).isEqualTo("/a");
        assertThat(ShellPaths.child("/a", "b")).isEqualTo("/a/b");
        assertThat(ShellPaths.ancestors("/a/b/c")).containsExactly("/a", "/a/b");
        assertThat(ShellPaths.ancestors("/a")).isEmpty();
    }
}
