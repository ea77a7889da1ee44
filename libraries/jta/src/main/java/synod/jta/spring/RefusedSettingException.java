package synod.jta.spring;

/** Stops the start of an application, because one of its settings would lose its effect. */
final class RefusedSettingException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    RefusedSettingException(String problem) {
        super("synod.transactions.servers is set, but " + problem);
    }

    /** Returns the exception for a bean that cannot take part in transactions. */
    static RefusedSettingException ofBean(String bean, String problem, String remedy) {
        return new RefusedSettingException("the bean '" + bean + "' " + problem + ". " + remedy
                + ". A bean other than the default data source can also stay out of all transactions:"
                + " add it to synod.transactions.exclude");
    }
}
