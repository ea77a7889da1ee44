package synod.feature;

/**
 * An alert rule whose condition applies to this server.
 *
 * @param name the name of the rule
 * @param text the observation, as a sentence
 * @param advice the next step, as a sentence
 */
public record FiringAlert(String name, boolean isCritical, String text, String advice) {}
