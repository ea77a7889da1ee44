package synod.check;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import synod.check.Answer.Done;
import synod.check.Answer.Reason;
import synod.check.Answer.Refused;
import synod.check.Operation.Create;
import synod.check.Operation.Get;
import synod.check.Operation.SetData;

/** Tests each guarantee with a correct and a wrong history. */
final class SessionGuaranteesTest {
    private final History history = new History();

    private void run(long session, Operation operation, Answer answer) {
        history.answer(history.ask(session, operation), answer);
    }

    private static Done read(long zxid, long mzxid) {
        return new Done(zxid, "x", 0, mzxid);
    }

    private Verdict verdict() {
        return SessionGuarantees.check(history);
    }

    @Test
    void sessionsMayBeBehindEachOther() {
        run(1, new Create("/a", "x"), Done.at(5));
        run(1, new Get("/a"), read(7, 5));
        run(2, new Get("/a"), new Refused(3, Reason.NO_NODE));
        run(2, new Get("/a"), read(5, 5));
        assertThat(verdict().isGood()).isTrue();
    }

    @Test
    void findsASessionThatGoesBack() {
        run(1, new Get("/a"), read(7, 5));
        run(1, new Get("/b"), read(6, 5));
        assertThat(verdict()).isInstanceOf(Verdict.Broken.class);
    }

    @Test
    void findsARefusalThatGoesBack() {
        run(1, new Get("/a"), read(7, 5));
        run(1, new Get("/b"), new Refused(6, Reason.NO_NODE));
        assertThat(verdict()).isInstanceOf(Verdict.Broken.class);
    }

    @Test
    void findsASessionThatDoesNotSeeItsOwnWrite() {
        run(1, new SetData("/a", "y", 0), Done.at(9));
        run(1, new Get("/a"), read(9, 4));
        assertThat(verdict()).isInstanceOf(Verdict.Broken.class);
    }

    @Test
    void findsAnOlderZnodeAfterANewerOne() {
        run(1, new Get("/a"), read(9, 8));
        run(1, new Get("/a"), read(9, 7));
        assertThat(verdict()).isInstanceOf(Verdict.Broken.class);
    }

    @Test
    void findsAChangeWithAZxidAboveTheReply() {
        run(1, new Get("/a"), read(9, 10));
        assertThat(verdict()).isInstanceOf(Verdict.Broken.class);
    }

    @Test
    void findsWritesOutOfOrder() {
        run(1, new SetData("/a", "y", 0), Done.at(9));
        run(2, new SetData("/b", "y", 0), Done.at(8));
        assertThat(verdict()).isInstanceOf(Verdict.Broken.class);
    }

    @Test
    void writesAtTheSameTimeMayHaveAnyOrder() {
        int first = history.ask(1, new SetData("/a", "y", 0));
        int second = history.ask(2, new SetData("/b", "y", 0));
        history.answer(first, Done.at(9));
        history.answer(second, Done.at(8));
        assertThat(verdict().isGood()).isTrue();
    }

    @Test
    void findsTwoWritesWithOneZxid() {
        int first = history.ask(1, new SetData("/a", "y", 0));
        int second = history.ask(2, new SetData("/b", "y", 0));
        history.answer(first, Done.at(8));
        history.answer(second, Done.at(8));
        assertThat(verdict()).isInstanceOf(Verdict.Broken.class);
    }
}
