/**
 * Tests of the numbered rules in {@code testing/integration/conformance/zookeeper-client.md}. A test method is named after the number of
 * its item. Each test runs on Apache ZooKeeper and on Synod; a test that fails on Apache ZooKeeper is wrong.
 */
@NullMarked
package synod.it.conformance;

import org.jspecify.annotations.NullMarked;
