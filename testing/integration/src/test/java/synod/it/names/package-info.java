/** Tests that take the names of settings, metrics and log lines from Apache ZooKeeper's jars and running servers. */
@NullMarked
package synod.it.names;

import org.jspecify.annotations.NullMarked;
