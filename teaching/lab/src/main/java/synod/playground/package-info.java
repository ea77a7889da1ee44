/**
 * The playground: its exercises, and the requests that its page sends to a live run of the lab. It has no durable data.
 *
 * <p>TeaVM compiles the production classes, because a model in JavaScript would prove nothing about Synod. Browsers do not load
 * WebAssembly from a file. A run is a scenario of the lab: to go back, the engine plays a shorter one, so no core needs to copy its
 * state.
 */
@NullMarked
package synod.playground;

import org.jspecify.annotations.NullMarked;
