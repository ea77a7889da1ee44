package synod.playground;

/** Words the content of messages for a reader who is new to the protocols. The pictures of the lab have room only for codes. */
final class MessageLabels {
    private static final String BALLOT = "\\d+\\.\\S+";

    private MessageLabels() {}

    /** Returns the name of a message with its content. */
    static String whole(String name, String text) {
        String[] words = text.split(" ", -1);
        if (text.matches(BALLOT + " promised")) {
            return name + " (has promised " + words[0] + ")";
        } else if (text.matches(BALLOT + " accepted \\S+ at " + BALLOT)) {
            return name + " " + words[0] + " (has " + words[2] + " from " + words[4] + ")";
        } else if (text.matches(BALLOT + " \\S+")) {
            return name + " " + words[1] + " (" + words[0] + ")";
        } else if (name.matches("Write|Granted") && text.matches("\\(\\d+\\)")) {
            return name + ", token " + text.substring(1, text.length() - 1);
        } else if (name.equals("Accepted") && text.matches("[\\d-]+")) {
            return name + " slot " + text;
        } else if (text.matches("(\\S+[+\u2212] ?)+")) {
            return name + ": " + text.replace(" ", ", ").replace("+", " yes").replace("\u2212", " no");
        }
        return switch (name) {
            case "NoIdea" -> "I do not know either";
            case "Ask" -> "Ask for the result";
            default -> (name + " " + text.replace(":lead", ":new leader")).strip();
        };
    }

    /** Returns the name of a message with at most its value. */
    static String brief(String name, String text) {
        String[] words = text.split(" ", -1);
        if (text.matches(BALLOT + " accepted .*")) {
            return name + ": " + words[2];
        }
        return text.matches(BALLOT + " \\S+") && !words[1].equals("promised") ? name + " " + words[1] : name;
    }
}
