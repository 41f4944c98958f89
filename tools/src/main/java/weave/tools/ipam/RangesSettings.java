package weave.tools.ipam;

import java.nio.file.Path;
import java.time.Duration;

/**
 * The program that receives this host's address ranges.
 *
 * @param interval after which it runs again with an unchanged list
 */
public record RangesSettings(Path program, Duration interval) {}
