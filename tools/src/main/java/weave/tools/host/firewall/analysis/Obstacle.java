package weave.tools.host.firewall.analysis;

/**
 * A rule or policy that a bypass would defeat.
 *
 * @param chain that holds it
 * @param isMasquerade whether it is kube-proxy's own rule that marks pods' connections for SNAT
 */
public record Obstacle(String chain, boolean isMasquerade) {
    static Obstacle in(String chain) {
        return new Obstacle(chain, false);
    }
}
