module app {
    requires com.google.common;
    requires synod.lock.client;
    requires synod.lock.verifier;
}
