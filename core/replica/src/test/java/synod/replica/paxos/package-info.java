@NullMarked
package synod.replica.paxos;

import org.jspecify.annotations.NullMarked;
