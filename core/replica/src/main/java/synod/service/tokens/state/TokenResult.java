package synod.service.tokens.state;

/** The result of a {@link TokenCommand}. */
public enum TokenResult {
    /** The state is as the command asks. */
    DONE,
    /** No entry has this name. */
    NOT_FOUND,
    /** The token is not added, because it is revoked. */
    REVOKED,
    /** A new entry would exceed {@link TokenTable#MAX_ENTRIES}. A revocation has still ended the replicated tokens. */
    FULL,
    /** Nothing was submitted, because this server has no quorum, or too many commands wait. */
    UNAVAILABLE,
    /** The command was submitted, and may still take effect. */
    UNKNOWN
}
