/**
 * Runs of the product's own protocol cores, controlled step by step. A {@link synod.lab.play.Scenario} is a text with one
 * action per line. The {@code ScenarioRunner} executes the lines on a {@code ProtocolRun}, which has the processes of one protocol.
 * Both record the events.
 *
 * <p>Time is virtual. A message takes {@value synod.lab.play.ScenarioRunner#LATENCY_MILLIS} ms, or about that with a seed
 * other than 0. A message that the scenario delivers advances the time to its arrival. Timers expire only if the scenario
 * lets time pass ({@code run}) or names them ({@code timer}). So a scenario can show every effect of a slow process or a
 * wrong clock.
 *
 * <p>Only the journals of the processes are durable. This package has no protocol rules: it shows the actions of the cores,
 * and checkers that share no code with the cores judge the result.
 */
@NullMarked
package synod.lab.play;

import org.jspecify.annotations.NullMarked;
