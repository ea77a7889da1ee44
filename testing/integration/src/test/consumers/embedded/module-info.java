module app {
    requires synod.embedded;
}
