package synod.jta;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.registry.Fingerprint;

/** Stored decisions contain fingerprints, so none of these results may change. */
final class ResourceFingerprintTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            jdbc:postgresql://a:5432,b/shop?user=ann&password=p@ss&socketTimeout=5 | jdbc:postgresql://a:5432,b/shop
            jdbc:mysql://ann:secret@a,bob:secret@b/shop                            | jdbc:mysql://a,b/shop
            jdbc:mysql://(host=a,user=ann,password=se?ret)/shop                    | jdbc:mysql://(host=a,,)/shop
            jdbc:mysql://address=(host=a)(password=secret)/shop                    | jdbc:mysql://address=(host=a)/shop
            jdbc:mysql:///shop?password=x&cloudSqlInstance=p:r:i                   | jdbc:mysql:///shop;cloudsqlinstance=p:r:i
            jdbc:sqlserver://a;password={x;port=1}};y};databaseName=shop           | jdbc:sqlserver://a;databasename=shop
            jdbc:oracle:thin:ann/"se@c;ret"@//a:1521/shop                          | jdbc:oracle:thin:@//a:1521/shop
            jdbc:oracle:thin:@(DESCRIPTION=(ADDRESS=(HOST=a)))                     | jdbc:oracle:thin:@(DESCRIPTION=(ADDRESS=(HOST=a)))
            jdbc:db2://a:50000/shop:user=ann;password=secret;                      | jdbc:db2://a:50000/shop
            jdbc:h2:/data/shop;WRITE_DELAY=0;PASSWORD=secret                       | jdbc:h2:/data/shop
            failover:(tcp://a:61616,tcp://b:61616)?jms.password=secret             | failover:(tcp://a:61616,tcp://b:61616)
            """)
    void urlKeepsOnlyThePlaceOfTheData(String url, String place) {
        assertThat(ResourceUrl.place(url)).isEqualTo(place);
    }

    @Test
    void fingerprintIsTheStartOfSha256() {
        assertThat(ResourceFingerprint.ofText("abc")).hasToString("ba7816bf8f01cfea");
    }

    @Test
    void databaseThatRefusesTheVisitGetsNoVisitForEachCommit() {
        ResourceFingerprint fingerprint = new ResourceFingerprint();
        AtomicInteger visits = new AtomicInteger();
        for (int i = 0; i < 100; i++) {
            assertThat(fingerprint.get(() -> {
                        visits.incrementAndGet();
                        throw new SQLException("too many connections");
                    }))
                    .isEqualTo(Fingerprint.UNKNOWN);
        }
        assertThat(visits).hasValueBetween(1, 10);
    }
}
