/**
 * The programs behind the scripts of the container image, with which it replaces images of Apache ZooKeeper.
 *
 * <p>{@link synod.cli.container.OfficialSetup} and {@link synod.cli.container.BitnamiSetup} turn environment variables into a
 * {@code zoo.cfg}. {@link synod.cli.container.OperatorPod} adds a pod of zookeeper-operator to its ensemble, and removes it.
 * {@link synod.cli.container.ZkCli} runs the scripts for {@code zkCli.sh}. The scripts are in {@code
 * server/distribution/src/image}, and {@code docs/install/container.md} describes them.
 */
@NullMarked
package synod.cli.container;

import org.jspecify.annotations.NullMarked;
