package synod.server.config;

import synod.kernel.HostPort;

/**
 * Settings of the additional port for metrics.
 *
 * @param address the address to listen on
 * @param withJvm true to include the metrics of the Java process
 */
public record MetricsSettings(HostPort address, boolean withJvm) {}
