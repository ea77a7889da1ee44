module app {
    requires jdk.httpserver;
    requires micrometer.core;
    requires synod.resilience;
}
