@NullMarked
package synod.replica.members.list;

import org.jspecify.annotations.NullMarked;
