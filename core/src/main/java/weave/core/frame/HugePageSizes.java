package weave.core.frame;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A kernel's huge page sizes, in bytes. Both are usually 2 MB with pages of 4 KB, 32 MB with 16 KB
 * and 512 MB with 64 KB. For cold paths.
 *
 * @param reservedDefault of the pages that {@code vm.nr_hugepages} reserves
 * @param transparent of transparent huge pages
 */
public record HugePageSizes(long reservedDefault, long transparent) {
    /** The size that x86-64 and arm64 can reserve with every page size, and that wastes least. */
    static final long COMMON = 2 * 1024 * 1024;

    /** A block is rounded up to whole pages, which are resident at once. */
    private static final long TRANSPARENT_MAX = 32 * 1024 * 1024;

    private static final Pattern DEFAULT_KIB = Pattern.compile("Hugepagesize: +([1-9]\\d*) kB");
    private static final Pattern BYTES = Pattern.compile("([1-9]\\d*)");

    /** Those of the running kernel; 2 MB where it does not say. */
    public static HugePageSizes ofKernel() {
        return parse(
                read("/proc/meminfo"), read("/sys/kernel/mm/transparent_hugepage/hpage_pmd_size"));
    }

    static HugePageSizes parse(String meminfo, String pmdSize) {
        return new HugePageSizes(size(DEFAULT_KIB, meminfo, 1024), size(BYTES, pmdSize, 1));
    }

    /** The sysctl or file that reserves pages of 2 MB. */
    public String reservingSetting() {
        return reservedDefault == COMMON
                ? "vm.nr_hugepages"
                : "/sys/kernel/mm/hugepages/hugepages-2048kB/nr_hugepages";
    }

    /** The sizes of reserved pages to try, in this order. */
    List<Long> reserved() {
        return reservedDefault == COMMON ? List.of(COMMON) : List.of(COMMON, reservedDefault);
    }

    /**
     * The alignment and granularity of a block in transparent huge pages. Where those are too
     * large, it is 2 MB, which kernels with multi-size THP can use.
     */
    long transparentAlignment() {
        return transparent <= TRANSPARENT_MAX ? transparent : COMMON;
    }

    private static long size(Pattern pattern, String text, long unit) {
        Matcher number = pattern.matcher(text);
        return number.find() ? Long.parseLong(number.group(1)) * unit : COMMON;
    }

    private static String read(String file) {
        try {
            return Files.readString(Path.of(file));
        } catch (IOException _) {
            return "";
        }
    }
}
