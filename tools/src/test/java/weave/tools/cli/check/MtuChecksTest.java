package weave.tools.cli.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import weave.testkit.Seed;
import weave.tools.cli.check.CheckLine.Level;
import weave.tools.mtu.UplinkMtu;

class MtuChecksTest {
    private static final Pattern LOWER = Pattern.compile("--mtu=(\\d+)");
    private static final Pattern RAISE = Pattern.compile("raise the path MTU to (\\d+)");

    private static CheckLine line(MtuChecks checks, int uplink, int containers) {
        return checks.lines(List.of(new UplinkMtu("up0", uplink, false)), containers).getFirst();
    }

    @Test
    void shouldSayWhatAutoWouldGainWhenTheMtuIsFixedAndLower() {
        UplinkMtu jumbo = new UplinkMtu("up0", 9000, false);

        assertTrue(
                MtuChecks.UNKNOWN.gain(jumbo, 1376).orElseThrow().text().contains("1376 to 8898"));
        assertEquals(Optional.empty(), MtuChecks.UNKNOWN.gain(jumbo, 8916));
        assertEquals(
                Optional.empty(), new MtuChecks(List.of(), true, false, true).gain(jumbo, 1376));
    }

    @Test
    void shouldLeaveRoomForEspWhenThatKeepsIpv6() {
        MtuChecks plain = new MtuChecks(List.of(), false, true, false);

        assertEquals("ok    MTU           up0 1500", line(MtuChecks.UNKNOWN, 1500, 1376).line());
        assertEquals(Level.WARN, line(MtuChecks.UNKNOWN, 1450, 1376).level());
        assertEquals(Level.OK, line(plain, 1450, 1376).level());
        assertTrue(line(plain, 1400, 1376).advice().contains("--mtu=1316 "));
        assertTrue(line(plain, 1340, 1376).advice().contains("--mtu=1280 "));
    }

    @Test
    void shouldClearTheWarningAndKeepIpv6WhenAnyAdviceIsFollowed() {
        Random random = new Random(Seed.next(MtuChecksTest.class));
        for (int round = 0; round < 2000; round++) {
            MtuChecks checks =
                    new MtuChecks(List.of(), random.nextBoolean(), random.nextBoolean(), false);
            List<UplinkMtu> uplinks =
                    IntStream.rangeClosed(0, random.nextInt(3))
                            .mapToObj(i ->
                                    new UplinkMtu(
                                            "up" + i,
                                            random.nextInt(1280, 1500),
                                            random.nextBoolean()))
                            .toList();
            int mtu = random.nextInt(1280, 1500);
            List<CheckLine> lines = checks.lines(uplinks, mtu);
            for (int i = 0; i < lines.size(); i++) {
                if (lines.get(i).level() == Level.WARN) {
                    follow(checks, uplinks, mtu, i, lines.get(i).advice());
                }
            }
        }
    }

    private static void follow(
            MtuChecks checks, List<UplinkMtu> uplinks, int mtu, int index, String advice) {
        String what = checks + " " + uplinks + " " + mtu + ": " + advice;
        Matcher lower = LOWER.matcher(advice);
        Matcher raise = RAISE.matcher(advice);
        boolean canLower = lower.find();
        boolean canRaise = raise.find();
        assertTrue(canLower || canRaise, what);
        if (canLower) {
            int advised = Integer.parseInt(lower.group(1));
            assertTrue(advised >= 1280 || !checks.needsIpv6(), what);
            assertTrue(advised >= 1280 || advice.contains("if no container needs IPv6"), what);
            checks.lines(uplinks, advised)
                    .forEach(line -> assertEquals(Level.OK, line.level(), what));
        }
        if (canRaise) {
            UplinkMtu wider =
                    new UplinkMtu(
                            "up", Integer.parseInt(raise.group(1)), uplinks.get(index).isIpv6());
            assertEquals(Level.OK, checks.lines(List.of(wider), mtu).getFirst().level(), what);
        }
    }
}
