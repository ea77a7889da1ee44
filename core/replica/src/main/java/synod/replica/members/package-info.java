/**
 * Changes of the members while the ensemble runs. {@link synod.replica.members.MemberChanges} decides what to propose, and
 * the protocol of the log refuses what is not safe ({@link synod.multipaxos.MembershipRule}).
 */
@NullMarked
package synod.replica.members;

import org.jspecify.annotations.NullMarked;
