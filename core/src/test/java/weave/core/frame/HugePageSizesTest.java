package weave.core.frame;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HugePageSizesTest {
    private static final long MB = 1024 * 1024;

    /** Pages of 16 KB, of 64 KB, and of 4 KB with {@code default_hugepagesz=1G}. */
    @ParameterizedTest
    @CsvSource({"32, 32, 32", "512, 512, 2", "1024, 2, 2"})
    void shouldPrefer2MbWhenTheDefaultIsLarger(long reserved, long transparent, long alignment) {
        String meminfo = "HugePages_Surp:  0\nHugepagesize:   " + reserved * 1024 + " kB\n";
        HugePageSizes sizes = HugePageSizes.parse(meminfo, transparent * MB + "\n");

        assertEquals(List.of(2 * MB, reserved * MB), sizes.reserved());
        assertEquals(alignment * MB, sizes.transparentAlignment());
        assertTrue(sizes.reservingSetting().endsWith("hugepages-2048kB/nr_hugepages"));
    }

    @Test
    void shouldAssume2MbWhenTheKernelDoesNotSay() {
        HugePageSizes sizes = HugePageSizes.parse("MemTotal: 1024 kB\n", "");

        assertEquals(List.of(2 * MB), sizes.reserved());
        assertEquals(2 * MB, sizes.transparentAlignment());
        assertEquals("vm.nr_hugepages", sizes.reservingSetting());
    }
}
