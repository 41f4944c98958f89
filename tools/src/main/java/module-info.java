/**
 * The programs: the daemon weaved, the command weave, and the HTTP between them. The module is open
 * because picocli fills every feature's options and Jackson reads its report section.
 */
@SuppressWarnings("requires-automatic")
open module weave.tools {
    requires weave.core;
    requires weave.gossip;
    requires weave.vxlankernel;
    requires weave.xdp;
    requires info.picocli;
    requires com.fasterxml.jackson.databind;
    requires com.fasterxml.jackson.dataformat.yaml;
    requires io.netty.buffer;
    requires io.netty.codec;
    requires io.netty.codec.dns;
    requires io.netty.codec.http;
    requires io.netty.common;
    requires io.netty.handler;
    requires io.netty.transport;
    requires io.netty.transport.classes.epoll;
    requires io.netty.transport.unix.common;
    requires io.prometheus.metrics.config;
    requires io.prometheus.metrics.model;
    requires io.prometheus.writer.text;
    requires java.logging;
    requires java.management;
    requires org.yaml.snakeyaml;

    provides System.LoggerFinder with
            weave.tools.support.log.LineLoggerFinder;
}
