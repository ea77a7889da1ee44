module app {
    requires synod.client;
    requires synod.protocol;
}
