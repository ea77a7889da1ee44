@NullMarked
package synod.service.zookeeper;

import org.jspecify.annotations.NullMarked;
