package synod.server.api;

import java.util.Map;
import java.util.function.Consumer;
import synod.kernel.Bytes;
import synod.server.http.AdminAnswer;
import synod.server.http.AdminArguments;
import synod.server.http.AdminRequest;

/** One request to a route, and the way to answer it. For the event loop only. */
public record ApiCall(AdminRequest request, ApiCaller caller, Consumer<AdminAnswer> then) {
    /** Runs a part of a route, and answers with its refusal if it throws one. Returns false in that case. */
    public static boolean attempt(Consumer<AdminAnswer> then, Runnable work) {
        try {
            work.run();
            return true;
        } catch (ApiException refused) {
            then.accept(refused.answer());
        } catch (IllegalArgumentException wrong) {
            then.accept(new ApiException(ApiException.BAD_REQUEST, "bad_argument", String.valueOf(wrong.getMessage()))
                    .answer());
        }
        return false;
    }

    public AdminArguments arguments() {
        return new AdminArguments(request.arguments());
    }

    /** Returns the znode that the URL names. */
    public Bytes path() {
        return new AdminArguments(Map.of("path", request.rest())).path("path");
    }

    public void answer(JsonObject fields) {
        then.accept(AdminAnswer.of(fields.get()));
    }
}
