/**
 * The control plane: mesh connections, topology, routes and gossip channels. All state lives on one
 * event loop. Knows no system call, no HTTP and no container.
 */
module weave.gossip {
    requires transitive weave.core;
    requires org.bouncycastle.provider;
    requires transitive io.netty.transport;
    requires io.netty.buffer;
    requires io.netty.codec;
    requires io.netty.codec.dns;
    requires io.netty.common;
    requires io.netty.transport.classes.epoll;
    requires io.netty.transport.unix.common;
    requires org.agrona;

    exports weave.gossip.channel;
    exports weave.gossip.containers;
    exports weave.gossip.crypto;
    exports weave.gossip.dns;
    exports weave.gossip.dns.server;
    exports weave.gossip.gob;
    exports weave.gossip.ipam;
    exports weave.gossip.links;
    exports weave.gossip.mesh;
    exports weave.gossip.query;
    exports weave.gossip.shared;
    exports weave.gossip.store;
    exports weave.gossip.testkit;
    exports weave.gossip.text;
    exports weave.gossip.topology;
    exports weave.gossip.traversal;
    exports weave.gossip.wire;

    // For weaved and weave-bench only.
    exports weave.gossip.handshake to
            weave.tools,
            weave.bench;
    exports weave.gossip.hash to
            weave.tools,
            weave.bench;
    exports weave.gossip.join to
            weave.tools,
            weave.bench;
    exports weave.gossip.membership to
            weave.tools,
            weave.bench;
}
