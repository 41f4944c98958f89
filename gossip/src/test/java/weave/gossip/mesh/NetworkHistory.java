package weave.gossip.mesh;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;

/**
 * One random history of commands and faults on hosts with default settings, in virtual time. The
 * seed decides everything, also whether the network has members.
 */
final class NetworkHistory {
    private static final int PLAIN_HOSTS = 4;
    private static final int PLAIN_STEPS = 2_000;

    /** The last host has the peer name of the one before. */
    private static final int MEMBER_HOSTS = 9;

    private static final int MEMBER_STEPS = 600;
    private static final int FIRST_MEMBERS = 6;

    private final long seed;
    private final Beginning beginning;
    private final Random random;
    private final HistoryNetwork network;
    private final AddressSteps addresses;
    private final AdministratorSteps commands;
    private final MemberSteps members;
    private final HistoryRecovery recovery;

    private enum Beginning {
        /** A mesh that never gets members. */
        PLAIN,
        /** Separate hosts, some with containers, join a founder. */
        FOUNDED,
        /** A mesh with a password and containers moves to membership. */
        MOVED
    }

    NetworkHistory(long seed) {
        this.seed = seed;
        // The first values of Random are alike for consecutive seeds.
        random = new Random(new SplittableRandom(seed).nextLong());
        beginning =
                seed % 2 == 0
                        ? Beginning.PLAIN
                        : seed % 6 == 3 ? Beginning.MOVED : Beginning.FOUNDED;
        network =
                new HistoryNetwork(random, beginning == Beginning.PLAIN || random.nextInt(3) == 0);
        addresses = new AddressSteps(network);
        commands = new AdministratorSteps(network);
        members = new MemberSteps(network, addresses, commands);
        recovery = new HistoryRecovery(network, addresses, commands, members);
    }

    /** Returns how often each kind of step and of outcome has occurred. */
    Map<String, Integer> run() {
        boolean hasMembers = beginning != Beginning.PLAIN;
        try {
            begin();
            for (int i = 0; i < (hasMembers ? MEMBER_STEPS : PLAIN_STEPS); i++) {
                HistoryHost host = network.any(network.hosts).orElseThrow();
                if (hasMembers && network.oneIn(5)) {
                    memberStep(host);
                } else {
                    addressStep(host);
                }
            }
            if (hasMembers) {
                network.heal();
                network.members.settle();
            }
            recovery.run();
        } catch (AssertionError | RuntimeException e) {
            System.out.println(network.describe());
            throw new AssertionError("-Dtest.seed=" + seed + ": " + e, e);
        }
        network.count("circle of " + Math.min(network.ledger.largestCircle, 3));
        return network.counts;
    }

    private void begin() {
        network.note("begin " + beginning);
        int count = beginning == Beginning.PLAIN ? PLAIN_HOSTS : MEMBER_HOSTS;
        for (int number = 1; number <= count; number++) {
            HistoryHost host = new HistoryHost(network, number, Math.min(number, MEMBER_HOSTS - 1));
            host.isBehindNat = number % 4 == 0 && random.nextBoolean();
            network.hosts.add(host);
        }
        List<HistoryHost> first = network.hosts.subList(0, Math.min(count, FIRST_MEMBERS));
        if (beginning == Beginning.FOUNDED) {
            network.hosts.forEach(network::start);
            found(first);
        } else {
            formMesh(first);
            if (beginning == Beginning.MOVED) {
                move(first);
            }
        }
    }

    private void formMesh(List<HistoryHost> hosts) {
        boolean hasPassword = beginning == Beginning.MOVED || network.oneIn(4);
        for (HistoryHost host : hosts) {
            host.useKeyring(hasPassword ? HistoryHost.PASSWORD : HistoryHost.CLOSED);
            host.isInNetwork = true;
            hosts.stream().filter(it -> !it.isBehindNat).forEach(host::dial);
        }
        recovery.run();
    }

    /** The founder has no ring when the first hosts arrive, unless a failed join has led to one. */
    private void found(List<HistoryHost> hosts) {
        commands.found(hosts.getFirst());
        AdministratorSteps.Token token = commands.inviteAll(hosts.getFirst());
        hosts.stream().skip(1).filter(_ -> !network.oneIn(3)).forEach(addresses::attach);
        network.pass(1);
        if (network.oneIn(3)) {
            members.joinOrFail(hosts.getLast(), token);
        }
        members.joinTogether(hosts.subList(1, 3), token);
        inviteEach(hosts.stream().filter(it -> it.identity == null).toList());
    }

    private void move(List<HistoryHost> hosts) {
        hosts.forEach(addresses::attach);
        commands.found(hosts.getFirst());
        inviteEach(hosts.subList(1, hosts.size() - 1));
    }

    private void inviteEach(List<HistoryHost> hosts) {
        for (HistoryHost host : hosts) {
            network.any(network.administrators())
                    .ifPresent(it -> members.join(host, commands.invite(it)));
            network.pass(0.5);
        }
    }

    private void memberStep(HistoryHost host) {
        if (network.oneIn(30)) {
            recovery.run();
        } else {
            members.step(host);
        }
        network.members.sendProbes();
        network.pass(random.nextDouble(random.nextBoolean() ? 0.01 : 1));
        network.members.checkRosters();
    }

    private void addressStep(HistoryHost host) {
        int what = random.nextInt(1_000);
        if (what < 5) {
            recovery.run();
        } else if (what < 75) {
            addresses.fault(host);
        } else {
            addresses.work(host);
        }
        network.pass(network.oneIn(50) ? 12 : random.nextDouble(0.3));
    }
}
