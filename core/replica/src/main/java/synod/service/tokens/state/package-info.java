/** The replicated hashes of admin tokens, and the commands that change them. Roles, salts and hashes are opaque text here. */
@NullMarked
package synod.service.tokens.state;

import org.jspecify.annotations.NullMarked;
