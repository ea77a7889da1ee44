module app {
    requires com.h2database;
    requires jakarta.transaction;
    requires java.naming;
    requires java.sql;
    requires synod.jta;
}
