package weave.tools.host.managers;

import java.util.List;
import java.util.Optional;
import weave.kernel.link.Link;

/**
 * Links of the daemon that a network manager configures.
 *
 * @param manager empty if only its DHCP client is visible
 * @param links never empty
 * @param files the manager's files that match the links, where it names them
 */
public record Claim(Optional<Manager> manager, List<Link> links, List<String> files) {}
