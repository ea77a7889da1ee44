/**
 * The state that the event loop publishes every second, and the health checks that read it. Other threads can so answer
 * while the event loop is busy.
 */
@NullMarked
package synod.server.state;

import org.jspecify.annotations.NullMarked;
