package weave.kernel.vxlan.device;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import weave.kernel.attach.ProgramAttacher;
import weave.kernel.attach.ProgramKeeper;
import weave.kernel.endpoint.AttachedPrograms;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.vxlan.maps.KernelTasks;
import weave.kernel.vxlan.program.GuardCall;
import weave.kernel.vxlan.program.TapPrograms;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.linux.bpf.Bpf;
import weave.linux.bpf.BpfConstants;
import weave.linux.bpf.BpfProgram;
import weave.linux.netlink.TcConstants;

/**
 * The bridge bypass of a host on which user space carries all frames: a {@link TapBypass} under the
 * same conditions as the VXLAN datapath's bypass, on a thread of its own.
 */
public final class SleeveBypass implements BridgeBypass, AutoCloseable {
    /** How often ports for which the kernel refused the program are retried. */
    private static final int RETRY_SECONDS = 60;

    private static final int STOP_SECONDS = 5;

    /** What {@link #close} has to run, last in first. */
    private final Deque<Runnable> opened;

    private final KernelTasks tasks = new KernelTasks();
    private final Refusals refusals = new Refusals();
    private final GuardCall guard;
    private final PortControls controls;
    private final BridgePorts ports;

    private SleeveBypass(
            String bridge, String tapName, ProgramKeeper keeper, Deque<Runnable> opened) {
        this.opened = opened;
        Links links = new Links();
        opened.push(links::close);
        ProgramAttacher attacher = new ProgramAttacher(keeper);
        opened.push(attacher::close);
        guard = new GuardCall();
        opened.push(guard::close);
        TapBypass tap = new TapBypass();
        opened.push(tap::close);
        // The TAP keeps its program, which must not go on with entries that nobody updates.
        opened.push(() -> tap.retainAll(Set.of()));
        GuestPrograms guests = new GuestPrograms(attacher, Devices.filterName(bridge));
        BpfProgram program =
                BpfProgram.load(
                        guests.programName(),
                        BpfConstants.BPF_PROG_TYPE_SCHED_CLS,
                        TapPrograms.atPort(tap.calls()));
        opened.push(program::close);
        Link tapLink =
                links.byName(tapName)
                        .orElseThrow(() -> new LinuxException("look up " + tapName, Errno.ENODEV));
        tap.attach(tapLink, guests, guard);
        AttachedPrograms endpoints = new AttachedPrograms();
        opened.push(endpoints::close);
        PortHooks hooks = new PortHooks(links, attacher, guests, endpoints, program);
        controls = new PortControls(hooks);
        ports = new BridgePorts(bridge, tapName, hooks, List.of(tap), refusals, controls);
        opened.push(ports::close);
    }

    /**
     * Starts to follow the bridge, in the calling thread's network namespace. The TAP must exist.
     *
     * @throws LinuxException if this kernel cannot do it, with the reason
     */
    public static SleeveBypass start(String bridge, String tap, ProgramKeeper keeper) {
        if (!Bpf.hasTcx()) {
            // A tc filter would need a clsact qdisc, which keeps an ingress qdisc off the ports.
            throw new LinuxException("use TCX", Errno.EOPNOTSUPP, "it needs Linux 6.6 and CAP_BPF");
        }
        Deque<Runnable> opened = new ArrayDeque<>();
        try {
            SleeveBypass bypass = new SleeveBypass(bridge, tap, keeper, opened);
            bypass.follow();
            return bypass;
        } catch (RuntimeException e) {
            opened.forEach(Runnable::run);
            throw e;
        }
    }

    /** Removes the programs that any daemon has left on a bridge's ports. */
    public static void remove(String bridge) {
        try (Links links = new Links();
                ProgramAttacher attacher = new ProgramAttacher()) {
            GuestPrograms guests = new GuestPrograms(attacher, Devices.filterName(bridge));
            links.all().stream()
                    .filter(guests::hasTapCallOnly)
                    .forEach(link -> guests.detach(link, PortHooks.HANDLE));
        }
    }

    private void follow() {
        ScheduledThreadPoolExecutor thread =
                new ScheduledThreadPoolExecutor(
                        1, Thread.ofPlatform().daemon().name("weave-bypass").factory());
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        opened.push(() -> stop(thread));
        tasks.start(thread);
        BridgeFollower follower =
                new BridgeFollower(new BridgeEvents(tasks, ports, ports::lookAtLinks, () -> {}));
        opened.push(follower::close);
        follower.start();
        tasks.repeat(ports::lookAtLinks, RETRY_SECONDS);
    }

    private void stop(ScheduledThreadPoolExecutor thread) {
        tasks.close();
        thread.shutdown();
        try {
            thread.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void bypass(BypassMode mode) {
        ports.bypass(mode);
        tasks.run(ports::lookAtLinks);
    }

    @Override
    public boolean lookForGuests() {
        if (controls.haveGuestsChanged()) {
            guardsChanged();
        }
        return controls.arePresent();
    }

    @Override
    public void guardBy(BpfProgram program) {
        guard.to(program);
    }

    @Override
    public void removeGuard() {
        guard.toPort();
    }

    @Override
    public void guardsChanged() {
        tasks.run(() -> ports.lookAtControl(TcConstants.TCM_IFINDEX_MAGIC_BLOCK));
    }

    /**
     * Lists the ports that are not bypassed and what the kernel has refused, one line each. May be
     * called on any thread.
     */
    public List<String> exceptions() {
        List<String> lines = new ArrayList<>(controls.list());
        lines.addAll(refusals.list());
        return lines;
    }

    /**
     * Ends the bypass. The ports keep their programs, which now pass every frame on: detaching one
     * takes milliseconds, and the next daemon replaces them.
     */
    @Override
    public void close() {
        while (!opened.isEmpty()) {
            opened.pop().run();
        }
    }
}
