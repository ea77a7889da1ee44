/** Tests ensembles in which servers of Apache ZooKeeper and of this project work together. */
@NullMarked
package synod.it.zab;

import org.jspecify.annotations.NullMarked;
